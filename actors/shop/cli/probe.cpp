// A cart reserves nothing, and a dry run stores nothing, so a probe changes neither stock nor sales figures even if it
// is killed halfway. It never retries: a failure that a customer would see must fail the probe.
#include "actors/shop/cli/probe.hpp"

#include <algorithm>
#include <bitvelocity/adapter/documents.hpp>
#include <bitvelocity/adapter/http_client.hpp>
#include <bitvelocity/toolkit/csv.hpp>
#include <chrono>
#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

namespace bv::tools {
namespace {

constexpr std::string_view probe_user_prefix = "bv-probe";
constexpr std::size_t probe_products_max = 20;
constexpr std::size_t probe_token_size_bytes_max = std::size_t{16} << 10;
constexpr std::size_t probe_response_size_bytes_max = std::size_t{16} << 20;

/// Rejections that concern one product, so that another may be accepted.
bool is_product_rejection(std::string_view code) {
  return code == "product_unavailable" || code == "product_unknown" || code == "claim_needed" ||
         code == "order_above_maximum";
}

/// Rejections that a working shop can have for one unit without an address or a payment method.
bool is_incomplete_checkout(std::string_view code) {
  return code == "address_missing" || code == "order_below_minimum" || code == "payment_method_unavailable";
}

/// The `sku` of each object in the array `name`.
std::vector<std::string> listed_skus(const boost::json::object& body, std::string_view name) {
  std::vector<std::string> skus;
  if (const auto* const list = body.if_contains(name); list && list->is_array())
    for (const auto& item : list->get_array())
      if (item.is_object()) skus.push_back(access::text_in(item.get_object(), "sku"));
  return skus;
}

error error_in_problem(const boost::json::object& problem, std::string context) {
  return {.kind = error_kind::conflict,
          .code = access::text_in(problem, "code"),
          .message = access::text_in(problem, "detail"),
          .context = std::move(context)};
}

struct probe_step {
  std::string name;
  std::int64_t duration_us = 0;
  result<std::string> outcome;  ///< the value is a note for the reader, or empty
};

/// One transaction, on one connection and in one trace.
class probe_run {
 public:
  probe_run(probe_options options, const http_client::address& server, const std::string& trace_id)
      : options_(std::move(options)),
        cart_path_("/api/actors/cart/" + options_.user),
        traceparent_("00-" + trace_id + "-" + trace_id.substr(0, 16) + "-01"),
        connection_(
            server,
            {.within = std::chrono::ceil<std::chrono::milliseconds>(std::chrono::duration<double>(options_.timeout_s)),
             .body_size_bytes_max = probe_response_size_bytes_max,
             .authority = options_.authority}) {}

  std::vector<probe_step> run() && {
    if (step("ready", &probe_run::check_ready) && step("search", &probe_run::search) &&
        step("reset", &probe_run::clear_cart)) {
      if (step("add", &probe_run::add_item) && step("read", &probe_run::read_cart))
        step("checkout", &probe_run::try_checkout);
      step("clear", &probe_run::clear_cart);
    }
    return std::move(steps_);
  }

 private:
  bool step(std::string name, result<std::string> (probe_run::*action)()) {
    const auto start = std::chrono::steady_clock::now();
    auto outcome = std::invoke(action, *this);
    const auto elapsed = std::chrono::ceil<std::chrono::microseconds>(std::chrono::steady_clock::now() - start);
    steps_.push_back({std::move(name), elapsed.count(), std::move(outcome)});
    return steps_.back().outcome.has_value();
  }

  /// A GET if `body` is empty, otherwise a POST.
  result<boost::json::object> send(const std::string& target, const std::string& body = {}) {
    http_client::request request{body.empty() ? "GET" : "POST", target, {{"traceparent", traceparent_}}, body};
    if (options_.token.empty())
      request.headers.emplace_back("X-User-Id", options_.user);
    else
      request.headers.emplace_back("Authorization", "Bearer " + options_.token);
    BV_ASSIGN(const auto response, connection_.ask(request));
    auto object = access::parse_object(response.body);
    if (object && response.status / 100 == 2) return *std::move(object);
    const auto context = request.method + " " + target;
    if (!object || access::text_in(*object, "code").empty())
      return failure(error_kind::unavailable, "bad_answer",
                     "HTTP " + std::to_string(response.status) + ", but the response is not from a node; check --url",
                     context);
    auto cause = error_in_problem(*object, context);
    if (response.status == 401 || response.status == 403)
      cause.message += "; pass a key from: bv access key " + options_.user + " --role customer";
    if (cause.code == "no_such_route")
      cause.message += "; this command needs the application shop in the node's [node] apps";
    return failure(std::move(cause));
  }

  result<std::string> check_ready() {
    BV_ASSIGN(const auto status, send("/readyz"));
    const auto warnings = access::words_in(status, "warnings");
    return warnings.empty() ? std::string() : "warnings: " + join(warnings, ", ");
  }

  result<std::string> search() {
    BV_ASSIGN(const auto page, send("/api/catalog/products?limit=" + std::to_string(probe_products_max)));
    candidates_ = options_.sku.empty() ? listed_skus(page, "items") : std::vector{options_.sku};
    if (candidates_.size() > probe_products_max) candidates_.resize(probe_products_max);
    return std::string();
  }

  result<std::string> clear_cart() {
    BV_TRY(send(cart_path_ + "/clear", "{}"));
    return std::string();
  }

  result<std::string> add_item() {
    for (const auto& sku : candidates_) {
      const auto receipt = send(cart_path_ + "/addItem", boost::json::serialize(boost::json::object{{"sku", sku}}));
      if (receipt) {
        added_sku_ = sku;
        return sku;
      }
      if (!options_.sku.empty() || !is_product_rejection(receipt.error().code)) return failure(receipt.error());
    }
    return failure(error_kind::conflict, "probe_no_product",
                   candidates_.empty() ? "the catalogue has no published product"
                                       : "none of the first " + std::to_string(candidates_.size()) +
                                             " products can be added to a cart; name one with --sku");
  }

  result<std::string> read_cart() {
    BV_ASSIGN(const auto cart, send(cart_path_));
    if (listed_skus(cart, "lines") == std::vector{added_sku_}) return std::string();
    return failure(
        error_kind::conflict, "probe_cart_mismatch",
        "the cart should contain only " + added_sku_ + "; give probes that run at the same time their own --user");
  }

  result<std::string> try_checkout() {
    const auto target = cart_path_ + "/checkout/try";
    BV_ASSIGN(const auto trial, send(target, options_.checkout.empty() ? "{}" : options_.checkout));
    if (access::truth_in(trial, "accepted")) return std::string();
    const auto* const rejection = access::object_in(trial, "rejection");
    if (!rejection)
      return failure(error_kind::unavailable, "bad_answer", "the response is not that of a dry run", target);
    auto cause = error_in_problem(*rejection, "POST " + target);
    if (!options_.checkout.empty() || !is_incomplete_checkout(cause.code)) return failure(std::move(cause));
    return "stopped at " + cause.code + "; pass --checkout and --sku to test the remaining rules";
  }

  const probe_options options_;
  const std::string cart_path_, traceparent_;
  http_client::connection connection_;
  std::vector<std::string> candidates_;
  std::string added_sku_;
  std::vector<probe_step> steps_;
};

/// Also reads the token file.
result<probe_options> validate_probe_options(probe_options options) {
  constexpr std::string_view id_characters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-";
  if (!options.user.starts_with(probe_user_prefix) || options.user.size() > entity_key::part_size_max ||
      options.user.find_first_not_of(id_characters) != std::string::npos)
    return failure(error_kind::invalid, "bad_parameter",
                   "the probe empties this user's cart, so the ID must start with bv-probe, and have at most 128 "
                   "letters, digits and . _ -",
                   "--user");
  if (!options.checkout.empty() && !access::parse_object(options.checkout))
    return failure(error_kind::invalid, "bad_parameter", "expected a JSON object, as for POST /api/orders",
                   "--checkout");
  if (!options.token_file.empty()) {
    BV_ASSIGN(options.token, read_text_file(options.token_file, probe_token_size_bytes_max));
    options.token.erase(options.token.find_last_not_of(" \t\n") + 1);
    if (options.token.empty())
      return failure(error_kind::invalid, "bad_parameter", "the file is empty", "--token-file");
  }
  if (std::ranges::any_of(options.token, [](unsigned char c) { return c <= ' ' || c >= 0x7f; }))
    return failure(error_kind::invalid, "bad_parameter", "a token must be one word of visible ASCII characters",
                   options.token_file.empty() ? "--token" : "--token-file");
  while (options.url.ends_with('/')) options.url.pop_back();
  return options;
}

/// A token is sent only over HTTPS or to this machine.
result<http_client::address> probed_server(const probe_options& options) {
  auto server = http_client::parse_address(options.url);
  if (server && !options.token.empty())
    server = http_client::parse_trusted_url(options.url).and_then([&](const auto&) { return server; });
  if (!server) server.error().context = "--url";
  return server;
}

std::string milliseconds_text(std::int64_t duration_us) {
  return std::to_string(duration_us / 1000) + "." + std::to_string(duration_us / 100 % 10) + " ms";
}

struct probe_report {
  std::vector<probe_step> steps;
  std::string trace_id;
  bool passed = true;
  std::int64_t duration_us = 0;
};

std::string probe_json(const probe_report& report) {
  boost::json::array steps;
  for (const auto& [name, duration_us, outcome] : report.steps) {
    boost::json::object entry{{"name", name}, {"ok", outcome.has_value()}, {"durationUs", duration_us}};
    if (!outcome)
      entry["error"] = boost::json::object{
          {"code", outcome.error().code}, {"message", outcome.error().message}, {"context", outcome.error().context}};
    else if (!outcome->empty())
      entry["note"] = *outcome;
    steps.push_back(std::move(entry));
  }
  boost::json::object document{{"ok", report.passed}, {"durationUs", report.duration_us}, {"traceId", report.trace_id}};
  document["steps"] = std::move(steps);
  return boost::json::serialize(document) + "\n";
}

/// A step that did not run has no series.
std::string probe_metrics(const probe_report& report) {
  const auto header = [](const std::string& name, const char* help) {
    return "# HELP " + name + " " + help + "\n# TYPE " + name + " gauge\n";
  };
  const auto sample = [](const char* name, const std::string& step, const std::string& value) {
    return name + (step.empty() ? "" : "{step=\"" + step + "\"}") + " " + value + "\n";
  };
  const auto seconds = [](std::int64_t duration_us) { return std::to_string(static_cast<double>(duration_us) / 1e6); };
  auto successes = header("bv_probe_step_success", "1 if the step passed, otherwise 0.");
  auto durations = header("bv_probe_step_duration_seconds", "The duration of the step.");
  for (const auto& step : report.steps) {
    successes += sample("bv_probe_step_success", step.name, step.outcome ? "1" : "0");
    durations += sample("bv_probe_step_duration_seconds", step.name, seconds(step.duration_us));
  }
  return header("bv_probe_success", "1 if every step passed, otherwise 0.") +
         sample("bv_probe_success", {}, report.passed ? "1" : "0") +
         header("bv_probe_duration_seconds", "The duration of all steps.") +
         sample("bv_probe_duration_seconds", {}, seconds(report.duration_us)) + successes + durations;
}

std::string probe_text(const probe_report& report, const std::string& url) {
  constexpr std::size_t name_width = 10;
  std::string text;
  for (const auto& [name, duration_us, outcome] : report.steps) {
    text.append(outcome ? "ok      " : "FAILED  ").append(name).append(name_width - name.size(), ' ');
    text += milliseconds_text(duration_us);
    // The note comes from the server, and to_text() keeps control characters away from the terminal.
    if (const auto note = outcome ? *outcome : describe(outcome.error()); !note.empty())
      text.append("  ").append(repl::to_text(boost::json::value(note), {}));
    text += '\n';
  }
  return text + (report.passed ? "Passed in " : "Failed after ") + milliseconds_text(report.duration_us) +
         ". Trace: " + url + "/console/traces/" + report.trace_id + "\n";
}

}  // namespace

result<bool> run_probe(const probe_options& options, const client_manner& how) {
  BV_ASSIGN(const auto valid, validate_probe_options(options));
  BV_ASSIGN(const auto server, probed_server(valid));
  probe_report report{.steps = {}, .trace_id = how.fresh_id()};
  report.steps = probe_run(valid, server, report.trace_id).run();
  for (const auto& step : report.steps) {
    report.passed = report.passed && step.outcome.has_value();
    report.duration_us += step.duration_us;
  }
  if (valid.prints_metrics)
    how.write(probe_metrics(report));
  else
    how.write(how.on.json ? probe_json(report) : probe_text(report, valid.url));
  return report.passed;
}

}  // namespace bv::tools
