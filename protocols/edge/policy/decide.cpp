// Tests have three outcomes, as in Kleene's logic: what hangs on a state that was not read is open. So the door reads an
// entity's state only where that can change the answer.
#include <algorithm>
#include <array>
#include <chrono>

#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"
#include "protocols/edge/policy/policies.hpp"

namespace bv::edge::policy {
namespace {

enum class outcome : std::uint8_t { no, yes, open };
outcome outcome_of(bool truth) { return truth ? outcome::yes : outcome::no; }

using record = std::optional<capnp::AnyStruct::Reader>;

bool fits(std::string_view text, const std::vector<test>& pattern) {
  const auto &first = pattern.front().right.text, &last = pattern.back().right.text;
  if (pattern.size() == 1) return text == first;
  if (text.size() < first.size() + last.size() || !text.starts_with(first) || !text.ends_with(last)) return false;
  text = text.substr(first.size(), text.size() - first.size() - last.size());
  for (std::size_t i = 1; i + 1 < pattern.size(); ++i) {
    const auto at = text.find(pattern[i].right.text);
    if (at == text.npos) return false;
    text.remove_prefix(at + pattern[i].right.text.size());
  }
  return true;
}

class evaluation {
 public:
  evaluation(const program& of, const question& asked, const record& input, const record& state)
      : of_(of), asked_(asked), input_(input), state_(state) {}

  /// Sets the first that applies, and the first before it that may.
  void first_of(const std::vector<program::step>& steps, const rule*& applies, const rule*& may_apply) {
    for (const auto& step : steps) {
      const auto said = run(step.applies);
      if (said == outcome::yes) return void(applies = step.from);
      if (said == outcome::open && !may_apply) may_apply = step.from;
    }
  }

 private:
  /// Without initial values: few of them are used.
  struct value {
    std::int64_t number;
    const char* characters;
    std::size_t size;
    [[nodiscard]] std::string_view text() const { return {characters, size}; }
  };
  enum class stage : std::uint8_t { unread, read, unknown };
  static value of_text(std::string_view text) { return {0, text.data(), text.size()}; }
  static value of_number(std::int64_t number) { return {number, nullptr, 0}; }

  /// The struct that has the last field of the path.
  [[nodiscard]] record holder_of(const attribute& what) const {
    auto in = what.from == attribute::source::state ? state_ : input_;
    for (std::size_t i = 0; in && i + 1 < what.path.size(); ++i)
      in = pointer_of(*in, *what.path[i]).getAs<capnp::AnyStruct>();
    return in;
  }

  [[nodiscard]] std::optional<value> read_field(const attribute& what) const {
    const auto in = holder_of(what);
    if (!in) return std::nullopt;
    const auto& field = *what.path.back();
    if (what.presence) {
      const auto* const outer = what.path.size() > 1 ? what.path[what.path.size() - 2]->structure : nullptr;
      if (outer && outer->is_union())
        return of_number(schema::read_discriminant(in->getDataSection(), *outer) == field.ordinal);
      return of_number(is_inline(field.of) ? !schema::is_absent_scalar(in->getDataSection(), field)
                                           : !pointer_of(*in, field).isNull());
    }
    if (!is_inline(field.of)) return of_text(schema::read_text(*in, field));
    const auto bits = schema::read_bits(in->getDataSection(), field);
    if (field.enumeration)
      return of_text(bits < field.enumeration->values.size() ? std::string_view(field.enumeration->values[bits]) : "");
    if (is_unsigned(field.of)) return of_number(static_cast<std::int64_t>(std::min<std::uint64_t>(bits, INT64_MAX)));
    return of_number(schema::as_signed(field.of, bits) / (field.instant ? 1'000'000 : 1));
  }

  [[nodiscard]] std::optional<value> read(const attribute& what) const {
    using from = attribute::source;
    const auto& who = asked_.who;
    const auto hours = std::chrono::floor<std::chrono::hours>(duration{asked_.now.ns}).count();
    switch (what.from) {
      case from::id: return of_text(who.principal());
      case from::tenant: return of_text(who.tenant());
      case from::actor: return of_text(who.actor());
      case from::proof: return of_text(to_string(who.is().shown));
      case from::factors: return of_number(who.is().factors);
      case from::role: return of_number(std::ranges::find(who.is().roles, what.role) != who.is().roles.end());
      case from::entity: return asked_.entity ? std::optional(of_text(asked_.entity->id())) : std::nullopt;
      case from::wire: return of_text(who.wire());
      case from::address: return of_text(who.address());
      case from::now: return of_number(asked_.now.ns / 1'000'000);
      case from::hour: return of_number(hours % 24);
      case from::weekday: return of_number((hours / 24 + 3) % 7 + 1);  // 1970 began on a Thursday
      case from::state:
      case from::input: break;
    }
    return read_field(what);
  }

  [[gnu::noinline]] void load(std::size_t number) {
    const auto found = read(of_.attributes[number]);
    stages_[number] = found ? stage::read : stage::unknown;
    if (found) values_[number] = *found;
  }

  /// False if it is not known.
  bool get(const operand& what, value& into) {
    if (what.attribute < 0) return into = {what.number, what.text.data(), what.text.size()}, true;
    const auto number = static_cast<std::size_t>(what.attribute);
    if (stages_[number] == stage::unread) load(number);
    return stages_[number] == stage::read && (into = values_[number], true);
  }

  [[gnu::noinline]] bool is_listed(const operand& list, std::string_view wanted) const {
    const auto& what = of_.attributes[static_cast<std::size_t>(list.attribute)];
    for (const auto one : pointer_of(*holder_of(what), *what.path.back()).getAs<capnp::List<capnp::Text>>())
      if (std::string_view(one.begin(), one.size()) == wanted) return true;
    return false;
  }

  outcome run(const test& it) {
    using is = test::kind;
    if (it.of < is::same_number) return combine(it);
    value left, right;
    if (!get(it.left, left) || !get(it.right, right)) return outcome::open;
    if (it.of == is::same_number) return outcome_of(left.number == right.number);
    if (it.of == is::same_text) return outcome_of(left.text() == right.text());
    if (it.of == is::less) return outcome_of(left.number < right.number);
    return outcome_of(it.of == is::like ? fits(left.text(), it.parts) : is_listed(it.left, right.text()));
  }

  outcome combine(const test& it) {
    using is = test::kind;
    if (it.of == is::all || it.of == is::any) {
      auto whole = outcome_of(it.of == is::all);
      for (const auto& part : it.parts) {
        const auto said = run(part);
        if (said == outcome_of(it.of == is::any)) return said;
        if (said == outcome::open) whole = said;
      }
      return whole;
    }
    if (it.parts.empty()) return outcome_of(it.of == is::yes);
    const auto first = run(it.parts[0]);
    if (first == outcome::open) return first;
    if (it.of == is::negation) return outcome_of(first == outcome::no);
    if (it.of == is::choice) return run(it.parts[first == outcome::yes ? 1 : 2]);
    const auto second = run(it.parts[1]);
    return second == outcome::open ? second : outcome_of(first == second);
  }

  const program& of_;
  const question& asked_;
  const record &input_, &state_;
  std::array<stage, attributes_max> stages_{};
  std::array<value, attributes_max> values_;
};

/// Calls `then` with the root of the message, if there is one.
template <class Then>
result<void> with_root(const std::optional<bytes_view>& message, Then then) {
  if (!message) return then(record());
  result<void> done;
  BV_TRY(schema::read_message(
      *message, [&](capnp::MessageReader& reader) { done = then(record(reader.getRoot<capnp::AnyStruct>())); }));
  return done;
}

}  // namespace

result<decision> policies::decide(const question& asked, bool with_permits) const {
  decision made;
  const auto found = by_action_.find(asked.what.key());
  if (found == by_action_.end()) return made;
  BV_TRY(with_root(asked.input, [&](record input) {
    if (const auto* const command = asked.what.command; input && command)
      input = pointer_of(*input, asked.what.of->command_root().fields()[command->ordinal]).getAs<capnp::AnyStruct>();
    return with_root(asked.state, [&](const record& state) {
      evaluation run(found->second, asked, input, state);
      run.first_of(found->second.forbids, made.forbids, made.may_forbid);
      if (with_permits && !made.forbids) run.first_of(found->second.permits, made.permits, made.may_permit);
      return result<void>();
    });
  }));
  return made;
}

}  // namespace bv::edge::policy
