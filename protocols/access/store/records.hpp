#pragma once

#include <functional>
#include <future>
#include <optional>
#include <string_view>

#include "base/schema/contract.hpp"
#include "runtime/gateway.hpp"

namespace bv::access {

/// As whom is written what is asked for on the node's own machine.
inline constexpr std::string_view by_operator = "operator";

/// Gives `begin` a handler, and waits until that is called. Not on a thread of actors or of sockets.
template <class T, class Begin>
T wait_for(Begin begin) {
  const auto promised = std::make_shared<std::promise<T>>();
  auto answer = promised->get_future();
  begin([promised](T told) { promised->set_value(std::move(told)); });
  return answer.get();
}

template <class State>
struct seen : State {
  std::uint64_t version = 0;
};

/// The aggregates of identity, from behind the door, for threads that may wait: a login is a dozen steps, which read best
/// one after the other. Errors: the gateway's, and the rules'.
class records {
 public:
  explicit records(runtime::gateway& entities) : entities_(entities) {}

  /// What can't be an id names something that is not there.
  template <class Contract>
  [[nodiscard]] result<seen<typename Contract::state_type>> look(std::string_view tenant, std::string_view id) const {
    seen<typename Contract::state_type> found;
    const auto entity = entity_key::make(tenant, Contract::reflection().name(), id);
    if (!entity) return found;
    BV_ASSIGN(const auto view, look(*entity));
    BV_TRY(Contract::decode(view.state, static_cast<typename Contract::state_type&>(found)));
    found.version = view.version;
    return found;
  }

  /// `by`: whose doing it is; empty: the node's.
  template <class Contract>
  result<runtime::receipt> tell(std::string_view tenant, std::string_view id, typename Contract::command_type command,
                                std::string_view by, std::optional<std::uint64_t> version = {}) const {
    BV_ASSIGN(auto entity, entity_key::make(tenant, Contract::reflection().name(), id));
    return tell({.entity = std::move(entity),
                 .command = Contract::encode(command),
                 .from = {std::string(by)},
                 .expected_version = version});
  }

  [[nodiscard]] result<runtime::entity_view> look(const entity_key& entity) const;
  /// After it, a query on this node includes every command that was acknowledged before the call.
  [[nodiscard]] result<void> wait_until_current() const;
  [[nodiscard]] result<runtime::receipt> tell(runtime::command_request request) const;

 private:
  runtime::gateway& entities_;
};

}  // namespace bv::access
