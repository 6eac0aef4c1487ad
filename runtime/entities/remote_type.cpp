#include "runtime/entities/remote_type.hpp"

#include <utility>

#include "base/heap_size.hpp"

namespace bv::runtime {
namespace {

struct remote_state final : entity_state {
  bytes message;
  timestamp wake_at;
  bytes wake_command;
  std::vector<bytes> noted_events;
  bool behind = false;
};

const remote_state& evolved(const entity_state& state) {
  const auto& held = static_cast<const remote_state&>(state);
  BV_ASSERT(!held.behind, "a state is used before its handler has evolved it");
  return held;
}

}  // namespace

remote_type::remote_type(std::string handler, bytes initial, bool has_timer)
    : handler_(std::move(handler)), initial_(std::move(initial)), has_timer_(has_timer) {}

bool remote_type::behind(const entity_state& state) { return static_cast<const remote_state&>(state).behind; }

remote_type::evolution remote_type::to_evolve(const entity_key& self, std::uint64_t version, entity_state& state) {
  auto& held = static_cast<remote_state&>(state);
  const auto before = version - held.noted_events.size();
  return {self, before, std::move(held.message), std::move(held.noted_events)};
}

void remote_type::adopt(entity_state& state, remote_outcome& said) {
  auto& held = static_cast<remote_state&>(state);
  held.message = std::move(said.state);
  held.wake_at = said.wake_at;
  held.wake_command = std::move(said.wake_command);
  held.noted_events.clear();
  held.behind = false;
}

std::unique_ptr<entity_state> remote_type::create() const {
  auto made = std::make_unique<remote_state>();
  made->message = initial_;
  return made;
}

result<std::vector<encoded_event>> remote_type::handle(entity_state&, bytes_view, const context&) const {
  return failure(error_kind::unavailable, "handler_unavailable", "only a node can call a remote handler");
}

result<void> remote_type::replay(entity_state& state, bytes_view payload) const {
  auto& held = static_cast<remote_state&>(state);
  held.noted_events.emplace_back(payload);
  held.behind = true;
  return {};
}

bytes remote_type::encode(const entity_state& state) const { return evolved(state).message; }

/// A snapshot holds the state alone: what wake-up follows from it, only the handler knows.
result<std::unique_ptr<entity_state>> remote_type::decode(bytes_view data) const {
  auto made = std::make_unique<remote_state>();
  made->message = data;
  made->behind = has_timer_;
  return made;
}

std::size_t remote_type::size_bytes(const entity_state& state) const {
  const auto& held = static_cast<const remote_state&>(state);
  return sizeof held + heap_size(held.message) + heap_size(held.wake_command) + heap_size(held.noted_events);
}

timestamp remote_type::wake_at(const entity_state& state) const { return evolved(state).wake_at; }

bytes remote_type::wake_command(const entity_state& state) const { return evolved(state).wake_command; }

}  // namespace bv::runtime
