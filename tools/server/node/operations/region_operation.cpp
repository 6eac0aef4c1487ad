#include "tools/server/node/operations/region_operation.hpp"

#include <boost/json.hpp>

#include "protocols/rpc/waiting.hpp"
#include "runtime/region/site.hpp"
#include "tools/server/node/operations/bad_arguments.hpp"

namespace bv::tools {
namespace {

class region_operation final : public admin::operation {
 public:
  explicit region_operation(runtime::region::site& site) : site_(site) {}

  [[nodiscard]] std::string_view name() const override { return "region"; }
  [[nodiscard]] bool alone() const override { return false; }

  result<boost::json::object> run(const boost::json::object& arguments, const admin::running& /*running*/) override {
    if (arguments.empty()) return boost::json::parse(to_json(site_.status())).as_object();
    BV_ASSIGN(const auto request, request_of(arguments));
    BV_ASSIGN(const auto plan,
              rpc::answer_to<runtime::region::operation_plan>([&](auto done) { site_.operate(request, done); }));
    return boost::json::parse(to_json(plan)).as_object();
  }

 private:
  static result<runtime::region::operation_request> request_of(boost::json::object arguments) {
    using enum runtime::region::operation_kind;
    for (const auto* const flag : {"force", "dryRun"})
      if (arguments.contains(flag) && !arguments[flag].is_bool()) return bad_arguments("expected true or false", flag);
    for (const auto kind : {switch_over, promote, rejoin, reseed})
      if (arguments["operation"] == boost::json::value(name_of(kind)))
        return runtime::region::operation_request{kind, arguments["force"] == true, arguments["dryRun"] == true};
    return bad_arguments("expected switch, promote, rejoin or reseed", "operation");
  }

  runtime::region::site& site_;
};

}  // namespace

std::unique_ptr<admin::operation> make_region_operation(runtime::region::site& site) {
  return std::make_unique<region_operation>(site);
}

}  // namespace bv::tools
