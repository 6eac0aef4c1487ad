#include "tools/server/node/operations/read_models_operation.hpp"

#include <boost/json.hpp>

#include "protocols/edge/read_models_json.hpp"
#include "protocols/rpc/waiting.hpp"
#include "tools/server/node/operations/bad_arguments.hpp"

namespace bv::tools {
namespace {

class read_models_operation final : public admin::operation {
 public:
  explicit read_models_operation(const runtime::read_model_control& control) : control_(control) {}

  std::string_view name() const override { return "read-models"; }
  bool alone() const override { return false; }

  result<boost::json::object> run(const boost::json::object& arguments, const admin::running& /*running*/) override {
    if (!arguments.empty()) BV_TRY(resume(arguments));
    return boost::json::parse(edge::read_models_json(control_.list())).as_object();
  }

 private:
  result<void> resume(boost::json::object arguments) const {
    const bool skips = arguments.size() > 1;
    const auto name = boost::json::try_value_to<std::string>(arguments["resume"]);
    const auto shard = boost::json::try_value_to<std::uint16_t>(arguments["shard"]);
    const auto offset = boost::json::try_value_to<std::uint64_t>(arguments["offset"]);
    if (!name) return bad_arguments("expected the name of a read model", "resume");
    if (skips && !(shard && offset)) return bad_arguments("expected a shard and an offset", shard ? "offset" : "shard");
    std::optional<runtime::event_position> skip;
    if (skips) skip = {storage::shard_id{*shard}, storage::event_offset{*offset}};
    return rpc::answer_to<void>([&](auto done) {
      control_.resume(*name, skip, {.principal = "operator", .source = runtime::origin::operators_socket}, done);
    });
  }

  const runtime::read_model_control& control_;
};

}  // namespace

std::unique_ptr<admin::operation> make_read_models_operation(const runtime::read_model_control& control) {
  return std::make_unique<read_models_operation>(control);
}

}  // namespace bv::tools
