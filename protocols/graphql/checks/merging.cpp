// The specification compares fields pair by pair, which is quadratic. Here all of one key are looked at together, each
// against the first, and what is below them as one set (the idea is Simon Adameit's: graphql-js, issue 2185).
#include "protocols/graphql/checks/merging.hpp"

#include <algorithm>

#include "protocols/graphql/checks/collector.hpp"
#include "protocols/graphql/types/type_system.hpp"

namespace bv::graphql {
namespace {

bool same_values(const std::vector<value>& these, const std::vector<value>& those, bool by_name) {
  if (these.size() != those.size()) return false;
  for (std::size_t i = 0; i < these.size(); ++i) {
    const auto &one = these[i], *const other = by_name ? find_named(those, one.name) : &those[i];
    if (!other || one.is != other->is || one.text != other->text ||
        !same_values(one.parts, other->parts, one.is == value::kind::object))
      return false;
  }
  return true;
}

std::size_t size_of(const std::vector<value>& all) {
  auto size = all.size();
  for (const auto& one : all) size += size_of(one.parts) + one.text.size() / 64;
  return size;
}

[[noreturn]] void conflict(const selection& one, const std::string& why) {
  throw invalid("fields_conflict",
                "two fields are called " + in_quotes(one.key) + " and " + why + "; give one an alias", one.at);
}

void check_shapes(const collector::fields& group) {
  const type_ref* first = nullptr;
  for (const auto* one : group) {
    if (is_meta(one->name)) continue;  // as the reference implementation, by which clients go
    const auto& type = one->def->type;
    if (!first) first = &type;
    const bool leaf = type.named->is_leaf() || first->named->is_leaf();
    if (type.wraps != first->wraps || (leaf && type.named != first->named))
      conflict(*one, "are of the types " + first->text() + " and " + type.text());
  }
}

/// The fields that may be asked of one object: those of its own type, with those of unions.
std::vector<collector::fields> by_object(const collector::fields& group) {
  std::vector<collector::fields> parts;
  for (const auto* one : group) {
    if (one->on->is != sort::object) continue;
    const auto found = std::ranges::find(parts, one->on, [](const auto& part) { return part.front()->on; });
    (found == parts.end() ? parts.emplace_back() : *found).push_back(one);
  }
  if (parts.empty()) parts.emplace_back();
  for (const auto* one : group)
    if (one->on->is != sort::object)
      for (auto& part : parts) part.push_back(one);
  return parts;
}

/// How many lists of a type's parts introspection is in, with this field.
unsigned lists_with(const selection& one, unsigned before) {
  constexpr unsigned lists_max = 2;
  const bool of_parts = is_meta(one.on->name) && (one.name == "fields" || one.name == "interfaces" ||
                                                  one.name == "possibleTypes" || one.name == "inputFields");
  if (of_parts && before == lists_max)
    throw beyond("introspection_too_deep", lists_max, "levels of nested introspection lists are allowed", one.at);
  return before + (of_parts ? 1 : 0);
}

class merger {
 public:
  /// `apart`: no object has them all, so that only their shapes have to agree.
  void check(const collector::sets& sets, bool apart, unsigned lists) {
    if (sets.empty()) return;
    for (const auto& group : fields_.collect(sets)) {
      if (group.size() == 1) {
        if (!apart) check(collector::below(group), false, lists_with(*group.front(), lists));
        continue;
      }
      check_shapes(group);
      const auto parts = apart ? std::vector<collector::fields>() : by_object(group);
      if (parts.size() != 1) check(collector::below(group), true, lists);
      for (const auto& part : parts) {
        check_same(part);
        check(collector::below(part), false, lists_with(*part.front(), lists));
      }
    }
  }

  void check_one_root(const definition& subscription) {
    const auto roots = fields_.collect({&subscription.below}, [](const selection& one) {
      return std::ranges::all_of(one.directives, [](const directive& said) {
        const auto& condition = said.arguments.front();
        if (condition.is == value::kind::variable)
          throw invalid("one_root_only", "the root field of a subscription must not depend on a variable",
                        condition.at);
        return (condition.text == "true") == (said.name == "include");
      });
    });
    for (const auto& group : roots)
      if (&group != roots.data() || is_meta(group.front()->name))
        throw invalid("one_root_only",
                      "a subscription must have exactly one root field, which must not be an introspection field",
                      group.front()->at);
  }

 private:
  void check_same(const collector::fields& part) {
    const auto& first = *part.front();
    for (const auto* one : part) {
      fields_.count(1 + size_of(one->arguments));
      if (one->name != first.name) conflict(*one, "are " + in_quotes(first.name) + " and " + in_quotes(one->name));
      if (!same_values(one->arguments, first.arguments, true)) conflict(*one, "have different arguments");
    }
  }

  collector fields_;
};

}  // namespace

std::optional<fault> check_merging(const document& whole) {
  try {
    merger all;
    for (const auto& one : whole.definitions) {
      if (one.is == purpose::subscription) all.check_one_root(one);
      if (one.is != purpose::fragment) all.check({&one.below}, false, 0);
    }
  } catch (const fault& found) {
    return found;
  }
  return std::nullopt;
}

}  // namespace bv::graphql
