#pragma once

#include <capnp/any.h>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "protocols/edge/door/door.hpp"

namespace bv::graphql {

/// What an object's fields are taken from.
struct subject {
  capnp::AnyStruct::Reader stored = {};  ///< a struct of a contract
  const void* thing = nullptr;           ///< what else there is to know: the object's type knows what it is
  std::size_t row = 0;                   ///< of an edge
  std::string_view wraps = {};           ///< of a __Type

  template <class Thing>
  [[nodiscard]] const Thing& as() const {
    return *static_cast<const Thing*>(thing);
  }
};

/// Whose request it is.
struct asker {
  edge::door& door;
  edge::caller who;
  runtime::caller traced_by;
  runtime::consistency wanted = runtime::consistency::linearizable;
  std::optional<std::string> key = {};  ///< the request's Idempotency-Key
};

/// One field of one object.
struct step {
  const subject& on;
  std::string_view key;                ///< in the answer
  const schema::json_node* arguments;  ///< an object, in the contracts' JSON; null if there are none
  const asker* by;                     ///< null for an event

  /// Null if it is left out, or null.
  [[nodiscard]] const schema::json_node* argument(std::string_view name) const {
    const auto* const found = arguments ? find_member(*arguments, name) : nullptr;
    return found && found->of != schema::json_node::type::null ? found : nullptr;
  }
  [[nodiscard]] std::optional<std::string_view> text(std::string_view name) const {
    const auto* const found = argument(name);
    return found ? std::optional(found->text) : std::nullopt;
  }
  /// Error `below_min`.
  [[nodiscard]] result<std::optional<std::uint64_t>> count(std::string_view name) const {
    const auto* const found = argument(name);
    if (!found) return std::nullopt;
    if (found->integer < 0) return schema::below_min(name, 0, std::to_string(found->integer));
    return std::max(found->natural, static_cast<std::uint64_t>(found->integer));
  }
};

/// What the door has answered, as a subject will have it.
struct fetched {
  std::shared_ptr<const void> thing = {};  ///< null: the field is null
  bytes message = {};
};

struct entity_thing {
  entity_key key;
  std::uint64_t version = 0;
};

struct event_thing {
  const runtime::logged_event& logged;
  const schema::aggregate_contract& of;
  const runtime::log_cursor* after = nullptr;  ///< null in a history
};

/// For schema::read_message(): aliases read a message again and again, and the size of the answer bounds that.
inline constexpr std::size_t passes_max = std::size_t{1} << 24;

using visit = std::function<void(const subject&)>;

/// How a field gets its value: by one of these. `inner` may also go on from what `ask` has fetched.
struct resolver {
  /// Appends the JSON of a scalar, an enum, or a list of them. May throw, as json_field.hpp.
  std::function<void(std::string& out, const subject& on)> tell = {};
  /// Visits its object, unless it is null, or each of its list.
  std::function<void(const step& at, const visit& each)> inner = {};
  /// Beside that: false if its list is null.
  std::function<bool(const subject& on)> has = {};
  /// The entity that it is; nothing: it is null.
  std::function<result<std::optional<entity_key>>(const step& at)> entity = {};
  /// Of a root. Threads of `answer`: any.
  std::function<void(const step& at, std::function<void(result<fetched>)> answer)> ask = {};
  /// Of a subscription: which events.
  std::function<result<edge::event_filter>(const step& at)> listens = {};
};

inline void append_number(std::string& out, std::uint64_t number) { out += std::to_string(number); }
inline void append_truth(std::string& out, bool truth) { out += truth ? "true" : "false"; }
/// Null if it is empty.
inline void append_text(std::string& out, std::string_view text) {
  text.empty() ? static_cast<void>(out += "null") : schema::append_json_string(out, text);
}
/// As `inner`: another view of the same subject.
inline void itself(const step& at, const visit& each) { each(at.on); }

}  // namespace bv::graphql
