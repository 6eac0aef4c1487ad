#include "tools/bench/harness/bench_result.hpp"

#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <string_view>

#include "base/version.hpp"

namespace bv::bench {
namespace {

template <class Number>
boost::json::value or_null(const std::optional<Number>& number) {
  return number ? boost::json::value(*number) : boost::json::value(nullptr);
}

boost::json::value or_null(const std::string& text) {
  return text.empty() ? boost::json::value(nullptr) : boost::json::value(text);
}

boost::json::value or_null(const std::optional<operation_costs>& costs) {
  if (!costs) return nullptr;
  return boost::json::object{{"cpu_us", costs->cpu_us},
                             {"fsyncs", costs->fsyncs},
                             {"batches", costs->batches},
                             {"read_model_puts", costs->read_model_puts},
                             {"context_switches", costs->context_switches},
                             {"allocations", or_null(costs->allocations)}};
}

}  // namespace

std::string to_json(const bench_result& of) {
  boost::json::object all;
  all["name"] = of.name;
  all["value"] = of.value;
  all["unit"] = of.unit;
  all["reference"] = or_null(of.reference);
  all["reference_value"] = or_null(of.reference_value);
  all["ratio"] = or_null(of.ratio);
  all["p50_ms"] = or_null(of.p50_ms);
  all["p99_ms"] = or_null(of.p99_ms);
  all["cpu_us_per_op"] = or_null(of.cpu_us_per_op);
  all["node_per_op"] = or_null(of.node_per_op);
  all["in_flight"] = or_null(of.in_flight);
  all["durability"] = or_null(of.durability);
  all["seed"] = or_null(of.seed);
  all["build"] = BV_BUILD_KIND;
  all["checks"] = boost::json::array(of.checks.begin(), of.checks.end());
  auto& curves = all["curves"].emplace_array();
  for (const auto& one : of.curves) {
    boost::json::array points;
    for (const auto& [size, cost] : one.points) points.push_back(boost::json::array{size, cost});
    curves.push_back(
        boost::json::object{{"of", one.of}, {"unit", one.unit}, {"over", one.over}, {"points", std::move(points)}});
  }
  return boost::json::serialize(all);
}

std::string to_text(const bench_result& of) {
  auto text = fmt::format("{}: {:.6g} {}", of.name, of.value, of.unit);
  if (of.ratio) text += fmt::format(", {:.3f} of {} ({:.6g})", *of.ratio, of.reference, of.reference_value.value_or(0));
  if (of.p50_ms) text += fmt::format("\n  p50 {:.3f} ms, p99 {:.3f} ms", *of.p50_ms, of.p99_ms.value_or(0));
  if (of.cpu_us_per_op) text += fmt::format("\n  {:.2f} us CPU an operation", *of.cpu_us_per_op);
  if (const auto& costs = of.node_per_op) {
    text += fmt::format(
        "\n  node only: {:.2f} us CPU, {:.3g} fsyncs, {:.3g} batches, {:.3g} read-model puts, {:.3g} context switches",
        costs->cpu_us, costs->fsyncs, costs->batches, costs->read_model_puts, costs->context_switches);
    if (costs->allocations) text += fmt::format(", {:.0f} allocations", *costs->allocations);
  }
  for (const auto& one : of.curves) {
    text += fmt::format("\n  {} in {}, by {}:", one.of, one.unit, one.over);
    for (const auto& [size, cost] : one.points) text += fmt::format("  {:.0f}: {:.4g}", size, cost);
  }
  text += "\n  build: " BV_BUILD_KIND;
  if (std::string_view(BV_BUILD_KIND) != "release") text += " (for figures to publish, use tools/quickstart --release)";
  for (const auto& check : of.checks) text += "\n  checked: " + check;
  return text;
}

}  // namespace bv::bench
