#pragma once

#include <map>
#include <mutex>

#include "base/schema/json/json.hpp"
#include "base/schema/wire_layout.hpp"
#include "protocols/edge/contract_book.hpp"
#include "runtime/gateway.hpp"

namespace bv::http::test {

/// A node for contracts without rules: a command whose fields a state has too becomes that state.
class mirror_node : public runtime::gateway {
 public:
  explicit mirror_node(std::vector<const schema::aggregate_contract*> all) : contracts_(std::move(all)) {}

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    const auto& of = *contracts_.find(request.entity.type());
    std::string json;
    for (const auto& one : of.commands())
      static_cast<void>(append_member_json(json, of.command_root(), one.ordinal, request.command));
    answer(schema::to_message(of.state(), json).map([&](bytes state) {
      const std::lock_guard lock(guard_);
      auto& kept = states_[request.entity];
      kept = {kept.version + 1, std::move(state)};
      return runtime::receipt{kept.version, {0}};
    }));
  }

  void view(runtime::view_request request, runtime::view_handler answer) override {
    std::unique_lock lock(guard_);
    auto seen = states_[request.entity];
    lock.unlock();
    if (seen.version == 0)
      seen.state = schema::to_message(contracts_.find(request.entity.type())->state(), "{}").value_or("");
    answer(std::move(seen));
  }

 private:
  const edge::contract_book contracts_;
  std::mutex guard_;
  std::map<entity_key, runtime::entity_view> states_;
};

}  // namespace bv::http::test
