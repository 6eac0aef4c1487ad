#include "tools/repl/defined/lua_aggregate.hpp"

#include <utility>

#include "protocols/schema/json/json.hpp"
#include "tools/repl/defined/rules.hpp"

namespace bv::repl {
namespace {

struct encoded_state final : runtime::entity_state {
  explicit encoded_state(bytes from) : message(std::move(from)) {}
  bytes message;
};

class lua_aggregate final : public runtime::aggregate_type {
 public:
  lua_aggregate(std::shared_ptr<const schema::aggregate_contract> contract, std::unique_ptr<lua_rules> rules,
                bytes initial)
      : contract_(std::move(contract)), rules_(std::move(rules)), initial_(std::move(initial)) {}

  const schema::aggregate_contract& contract() const override { return *contract_; }
  std::unique_ptr<runtime::entity_state> create() const override { return std::make_unique<encoded_state>(initial_); }

  result<std::vector<runtime::encoded_event>> handle(runtime::entity_state& state, bytes_view command,
                                                     const runtime::context& about) const override {
    return rules_->decide(static_cast<encoded_state&>(state).message, command, about);
  }
  result<void> replay(runtime::entity_state& state, bytes_view payload) const override {
    return rules_->evolve(static_cast<encoded_state&>(state).message, payload);
  }

  bytes encode(const runtime::entity_state& state) const override {
    return static_cast<const encoded_state&>(state).message;
  }
  result<std::unique_ptr<runtime::entity_state>> decode(bytes_view data) const override {
    return std::make_unique<encoded_state>(bytes(data));
  }

  timestamp wake_at(const runtime::entity_state&) const override { return {}; }
  bytes wake_command(const runtime::entity_state&) const override { return {}; }

 private:
  const std::shared_ptr<const schema::aggregate_contract> contract_;
  const std::unique_ptr<lua_rules> rules_;
  const bytes initial_;
};

}  // namespace

result<std::unique_ptr<runtime::aggregate_type>> make_lua_aggregate(
    std::shared_ptr<const schema::aggregate_contract> contract, std::string rules) {
  BV_ASSIGN(auto initial, schema::to_message(contract->state(), "{}"));
  BV_ASSIGN(auto loaded, lua_rules::load(*contract, std::move(rules)));
  return std::make_unique<lua_aggregate>(std::move(contract), std::move(loaded), std::move(initial));
}

}  // namespace bv::repl
