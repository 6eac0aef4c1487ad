#include "tools/server/node/operations/reload_operation.hpp"

#include <boost/json.hpp>
#include <utility>

#include "tools/server/node/operations/bad_arguments.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

class reload_operation final : public admin::operation {
 public:
  explicit reload_operation(config_reload& reload) : reload_(reload) {}

  std::string_view name() const override { return "reload"; }
  bool alone() const override { return true; }

  result<json::object> run(const json::object& arguments, const admin::running&) override {
    if (!arguments.empty())
      return bad_arguments("the operation takes no arguments", std::string(arguments.begin()->key()));
    BV_ASSIGN(const auto seen, reload_.run());
    json::object report{{"config", seen.file},
                        {"taken_up", json::value_from(seen.taken_up)},
                        {"after_restart", json::value_from(seen.after_restart)}};
    if (!seen.warnings.empty()) report["warnings"] = json::value_from(seen.warnings);
    return report;
  }

 private:
  config_reload& reload_;
};

}  // namespace

std::unique_ptr<admin::operation> make_reload_operation(config_reload& reload) {
  return std::make_unique<reload_operation>(reload);
}

}  // namespace bv::tools
