#include "tools/server/node/operations/flight_operation.hpp"

#include <boost/json.hpp>
#include <condition_variable>
#include <mutex>

#include "tools/server/node/operations/bad_arguments.hpp"
#include "tools/server/node/telemetry/flight_report.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

struct flight_wish {
  std::chrono::seconds span{10};
  std::chrono::microseconds at_least{0};
  bool detail = false;
};

result<flight_wish> read_flight_wish(const json::object& arguments) {
  const auto within = [](const json::value& value, std::int64_t least, std::int64_t most) {
    return value.is_int64() && value.as_int64() >= least && value.as_int64() <= most;
  };
  flight_wish read;
  for (const auto& [key, value] : arguments) {
    if (key == "seconds" && within(value, 1, flight_seconds_max))
      read.span = std::chrono::seconds{value.as_int64()};
    else if (key == "at_least_us" && within(value, 0, std::int64_t{flight_seconds_max} * 1'000'000))
      read.at_least = std::chrono::microseconds{value.as_int64()};
    else if (key == "detail" && value.is_bool())
      read.detail = value.as_bool();
    else
      return bad_arguments("it takes \"seconds\", 1 to 86400, \"at_least_us\", and \"detail\", true or false",
                           std::string(key));
  }
  if (read.detail && read.span.count() > flight_detail_seconds_max)
    return bad_arguments("details are recorded for " + std::to_string(flight_detail_seconds_max) + " seconds at most",
                         "seconds");
  return read;
}

class flight_operation final : public admin::operation {
 public:
  explicit flight_operation(runtime::flight_recorder& recorder) : recorder_(recorder) {}

  std::string_view name() const override { return "flight"; }
  bool alone() const override { return false; }

  result<json::object> run(const json::object& arguments, const admin::running& now) override {
    BV_ASSIGN(const auto wish, read_flight_wish(arguments));
    const auto asked = recorder_.now();
    if (!wish.detail) return flight_report(recorder_.since(asked - wish.span), wish.at_least);
    {
      const auto recording = recorder_.in_detail();
      now.progress({{"recording", true}});
      std::mutex mutex;
      std::unique_lock lock(mutex);
      std::condition_variable_any().wait_for(lock, now.stop, wish.span, [] { return false; });
    }
    return flight_report(recorder_.since(asked), wish.at_least);
  }

 private:
  runtime::flight_recorder& recorder_;
};

}  // namespace

std::unique_ptr<admin::operation> make_flight_operation(runtime::flight_recorder& recorder) {
  return std::make_unique<flight_operation>(recorder);
}

}  // namespace bv::tools
