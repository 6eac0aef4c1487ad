#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "base/assert.hpp"
#include "base/bytes.hpp"
#include "base/decoded_value.hpp"
#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/entities/dispatch.hpp"
#include "runtime/facts.hpp"

namespace bv::schema {
class aggregate_contract;
}

namespace bv::runtime {

/// All that a decision may know besides the state and the command.
struct context {
  timestamp now;
  const entity_key& self;
  std::uint64_t version;  ///< events of this entity before the command; 0: it does not exist yet
  bytes_view principal;   ///< the caller; empty for timers and sagas
  bytes_view command_id;
  std::uint64_t random;  ///< fresh for each command
  const facts& known;
  bool by_operator = false;     ///< for commands with $Bv.sender(maker): the caller is an operator
  bytes_view trace = {};        ///< the command's trace (base/trace_context.hpp), or empty
  bytes_view correlation = {};  ///< the command's correlation ID, or empty
  bytes_view roles = {};        ///< the caller's roles, separated by spaces; empty for timers and sagas

  /// Whether the caller may act on behalf of `maker`: it is that user, an operator, a saga or a timer.
  [[nodiscard]] bool acts_for(std::string_view maker) const {
    return principal.empty() || by_operator || principal == maker;
  }

  /// Looks up a read model row and decodes it into a generated type.
  template <class Row>
  std::optional<Row> find(std::string_view projection, std::string_view key) const {
    return find_row<Row>(known, projection, key);
  }
};

struct encoded_event {
  std::uint16_t ordinal = 0;
  bytes payload;
};

/// State of one entity, opaque to the runtime.
class entity_state {
 public:
  virtual ~entity_state() = default;

  /// Set while a command's events are applied in place. If it is still set afterwards, the rules have thrown and the
  /// state must be discarded.
  bool half_evolved = false;
};

/// An event that erases data or withdraws access. A forced promotion of another region must not lose it unnoticed.
struct revoking_event {
  std::string_view event;
  std::string_view command = {};    ///< repeats the event; empty if no command can
  bool is_final = false;            ///< no later command reverses it, so it is repeated without the operator
  std::string_view arguments = {};  ///< of the command, as JSON; empty: the event's fields
};

/// What a forced promotion means for an aggregate type. The strings must outlive the type.
struct failover_rules {
  std::vector<revoking_event> revocations = {};
  bool always_exists = false;              ///< its entities exist in both regions, even if their first event is lost
  std::string_view promotion_notice = {};  ///< a sentence for the plan that the operator confirms
};

class companion;
class companion_services;
enum class process_phase : std::uint8_t;

/// An aggregate's rules with the types taken away: one stateless object for each type of the node.
class aggregate_type {
 public:
  virtual ~aggregate_type() = default;

  virtual const schema::aggregate_contract& contract() const = 0;
  virtual std::unique_ptr<entity_state> create() const = 0;

  /// Identifies the code of `evolve` and `wake_up`. Snapshots and timers that another revision produced are recomputed.
  /// Compared only for equality, and the same on every node that runs the same rules.
  virtual std::uint64_t revision() const { return 0; }

  /// Decodes and validates the command, decides, and evolves `state` by what was decided. An error
  /// leaves the state as it was.
  virtual result<std::vector<encoded_event>> handle(entity_state& state, bytes_view command,
                                                    const context& about) const = 0;
  /// handle(), but without decoding if `value` has the command. It is still validated, and the result is the same.
  /// `spare` is an empty list whose memory the result may use.
  virtual result<std::vector<encoded_event>> handle_value(entity_state& state, bytes_view command,
                                                          const decoded_value& /*value*/, const context& about,
                                                          std::vector<encoded_event>&& /*spare*/) const {
    return handle(state, command, about);
  }
  /// Evolves by an event read back from the journal.
  virtual result<void> replay(entity_state& state, bytes_view payload) const = 0;

  /// Converts an Event message with a `$Bv.replacedBy` member to one with its direct successor. Pure. upcast_event()
  /// follows the whole chain. handle() returns events as they were decided, but evolves by the converted ones.
  virtual result<bytes> upcast(bytes_view) const {
    return failure(error_kind::internal, "upcast_failed", "the aggregate has no upcaster");
  }
  /// False if the node cannot call upcast(). Replaced events then reach replay() and log consumers as they were stored.
  virtual bool upcasts() const { return true; }

  virtual bytes encode(const entity_state& state) const = 0;
  virtual result<std::unique_ptr<entity_state>> decode(bytes_view data) const = 0;

  /// The approximate memory of a state, for the node's budget. It may walk the state: see size_estimate.
  virtual std::size_t size_bytes(const entity_state& state) const { return 2 * encode(state).size(); }

  /// When the entity wants to be woken; 0 for never. A pure function of the state.
  virtual timestamp wake_at(const entity_state& state) const = 0;
  /// The command that it is woken with; asked only when wake_at is not 0.
  virtual bytes wake_command(const entity_state& state) const = 0;

  /// True if an I/O thread may run these rules: they take about a millisecond at most, for a small command and any state,
  /// never wait, catch no exception of a read model lookup, and the type has no companion.
  virtual bool is_brief() const { return false; }

  /// True while the entity has work of its own to do (a running saga): it is then not passivated, and a
  /// restart spawns it at once instead of at its first message.
  virtual bool active(const entity_state&) const { return false; }
  /// True while the entity is a process that has not ended or stopped. Unlike active(), this includes its waits.
  virtual bool in_progress(const entity_state&) const { return false; }
  /// Reads the committed state of another entity of the same tenant and type, by its ID.
  using state_reader = std::function<result<std::unique_ptr<entity_state>>(std::string_view id)>;
  /// Whether the entity may be removed without a trace (storage/expiry.hpp). Once true, it must stay true until the
  /// entity's next record.
  virtual result<bool> may_expire(const entity_state&, timestamp /*now*/, const state_reader&) const { return false; }
  /// For retention_rule::awaits_release: the version after which the entity still needs its events, because a read
  /// model that holds a part of its state is built from them. Nothing if it needs none.
  virtual std::optional<std::uint64_t> needs_events_after(const entity_state&) const { return std::nullopt; }

  /// What a view without the state reports; by default `ended`.
  virtual process_phase phase(const entity_state& state) const;

  /// The volatile side of an entity that acts on others once its events are committed (sagas); null for
  /// plain aggregates. Called when the entity is spawned, and at each commit while the result is null.
  virtual std::unique_ptr<companion> make_companion(const entity_key& self, companion_services& services) const;
  /// Whether a single node shows the companion each state once it is appended, before it is committed. The companion
  /// must then keep the rules of order/commit_order.hpp.
  virtual bool continues_at_append() const { return false; }

  virtual failover_rules failover() const { return {}; }
};

/// A wish to be sent `command` at `at`. It survives restarts; it comes at or after its time, never before.
/// Any time in the past, the zero timestamp included, means at once.
template <class Command>
struct wake_up_at {
  timestamp at;
  Command command;
};

/// Calls of the functions that an aggregate's source file provides beside its generated types, found by
/// argument-dependent lookup:
///
///   result<std::vector<event>> decide(const state&, const COMMAND&, const runtime::context&);   // see dispatch.hpp
///   void evolve(state&, const EVENT&);
///   std::optional<runtime::wake_up_at<command>> wake_up(const state&);   // if the contract has a $timer
///   NEW upcast(const OLD&);                                              // for each event with $replacedBy
namespace rules {

template <class State>
concept wakes = requires(const State& state) {
  wake_up(state);
};

/// Whether the rules have what the contract says that they have. A forgotten
/// or misspelled wake_up() would only mean that nothing ever happens.
template <class Contract>
concept whole = !requires {
  Contract::has_timer;
}
|| wakes<typename Contract::state_type>;

template <class State>
auto call_wake_up(const State& state) {
  return wake_up(state);
}

/// True of every generated struct.
template <class State>
concept has_heap_size = requires(const State& state) {
  members_heap_size(state);
};

template <class Contract>
concept has_replaced_events = Contract::has_replaced_events;

/// What upcast() makes of a replaced event; nothing for any other.
template <class Contract, class Event>
std::optional<Event> successor_of(const Event& event) {
  return std::visit(
      [](const auto& old) -> std::optional<Event> {
        if constexpr (replaced<Contract, std::decay_t<decltype(old)>>)
          return Event(Contract::successor_of(old));
        else
          return std::nullopt;
      },
      event);
}

}  // namespace rules

/// Declares that a typed_aggregate is_brief().
struct brief_rules {};

/// An aggregate type made of its free functions. `Contract` is the struct `contract` that the generator puts
/// beside the value types: `state_type`, `command_type`, `event_type`, `reflection()`, and static `encode`,
/// `decode` and `validate` for the three.
template <class Contract>
class typed_aggregate final : public aggregate_type {
  using state_type = typename Contract::state_type;
  using command_type = typename Contract::command_type;
  using event_type = typename Contract::event_type;

  static_assert(rules::whole<Contract>,
                "the contract has a $timer command, so the aggregate must define "
                "std::optional<runtime::wake_up_at<command>> wake_up(const state&)");

  struct holder final : entity_state {
    state_type value;
  };

 public:
  explicit typed_aggregate(std::uint64_t revision = 0) : revision_(revision) {}
  explicit typed_aggregate(brief_rules, std::uint64_t revision = 0) : revision_(revision), is_brief_(true) {}
  explicit typed_aggregate(failover_rules failover, std::uint64_t revision = 0)
      : revision_(revision), failover_(std::move(failover)) {}

  const schema::aggregate_contract& contract() const override { return Contract::reflection(); }
  std::uint64_t revision() const override { return revision_; }
  bool is_brief() const override { return is_brief_; }
  failover_rules failover() const override { return failover_; }

  std::unique_ptr<entity_state> create() const override { return std::make_unique<holder>(); }

  result<std::vector<encoded_event>> handle(entity_state& state, bytes_view command,
                                            const context& about) const override {
    return handle_value(state, command, {}, about, {});
  }

  result<std::vector<encoded_event>> handle_value(entity_state& state, bytes_view command, const decoded_value& value,
                                                  const context& about,
                                                  std::vector<encoded_event>&& spare) const override {
    if (const auto* const typed = value.get_if<command_type>(command))
      return handle_typed(state, *typed, about, std::move(spare));
    command_type decoded;
    BV_TRY(Contract::decode(command, decoded));
    return handle_typed(state, decoded, about, std::move(spare));
  }

  result<void> replay(entity_state& state, bytes_view payload) const override {
    event_type typed;
    BV_TRY(Contract::decode(payload, typed));
    evolve_by(static_cast<holder&>(state).value, typed);
    return {};
  }

  result<bytes> upcast(bytes_view payload) const override {
    if constexpr (rules::has_replaced_events<Contract>) {
      event_type typed;
      BV_TRY(Contract::decode(payload, typed));
      if (const auto successor = rules::successor_of<Contract>(typed)) return Contract::encode(*successor);
    }
    return aggregate_type::upcast(payload);
  }

  bytes encode(const entity_state& state) const override {
    return Contract::encode(static_cast<const holder&>(state).value);
  }

  result<std::unique_ptr<entity_state>> decode(bytes_view data) const override {
    auto made = std::make_unique<holder>();
    BV_TRY(Contract::decode(data, made->value));
    return made;
  }

  std::size_t size_bytes(const entity_state& state) const override {
    if constexpr (rules::has_heap_size<state_type>)
      return sizeof(holder) + members_heap_size(static_cast<const holder&>(state).value);
    else
      return aggregate_type::size_bytes(state);
  }

  timestamp wake_at(const entity_state& state) const override {
    if constexpr (rules::wakes<state_type>)
      if (const auto wish = rules::call_wake_up(static_cast<const holder&>(state).value))
        return std::max(wish->at, timestamp{1});
    return {};
  }

  bytes wake_command(const entity_state& state) const override {
    if constexpr (rules::wakes<state_type>)
      if (const auto wish = rules::call_wake_up(static_cast<const holder&>(state).value))
        return Contract::encode(command_type(wish->command));
    BV_ASSERT(false, "an entity without a wake-up was woken");
    return {};
  }

 private:
  static result<std::vector<encoded_event>> handle_typed(entity_state& state, const command_type& typed,
                                                         const context& about, std::vector<encoded_event> encoded) {
    auto& current = static_cast<holder&>(state).value;
    BV_TRY(Contract::validate(typed));
    auto events = rules::call_decide<Contract>(std::as_const(current), typed, about);
    if (!events) return tl::unexpected<error>(std::move(events).error());
    encoded.reserve(events->size());
    state.half_evolved = true;
    for (const event_type& event : *events) {
      encoded.push_back({static_cast<std::uint16_t>(event.index()), Contract::encode(event)});
      evolve_by(current, event);
    }
    state.half_evolved = false;
    return encoded;
  }

  static void evolve_by(state_type& state, const event_type& event) {
    if constexpr (rules::has_replaced_events<Contract>)
      if (const auto successor = rules::successor_of<Contract>(event)) return evolve_by(state, *successor);
    rules::call_evolve<Contract>(state, event);
  }

  const std::uint64_t revision_;
  const bool is_brief_ = false;
  const failover_rules failover_ = {};
};

}  // namespace bv::runtime
