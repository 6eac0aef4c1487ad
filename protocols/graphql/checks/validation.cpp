#include "protocols/graphql/checks/validation.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "protocols/graphql/checks/merging.hpp"
#include "protocols/graphql/checks/values.hpp"
#include "protocols/graphql/language/parser.hpp"

namespace bv::graphql {
namespace {

/// What an operation or a fragment refers to.
struct references {
  std::vector<variable_use> variables;
  std::vector<std::size_t> fragments;  ///< by their places in the document
  std::size_t height = 0;              ///< of the fragments in each other from here on; 0: not known yet
  bool open = false;                   ///< the search for cycles is inside it
  std::size_t reached_by = 0;          ///< the last operation that has, from 1 on
};

bool overlap(const named_type& one, const named_type& other) {
  return one.takes_in(other) || other.takes_in(one) ||
         std::ranges::any_of(one.members, [&](const named_type* member) { return other.takes_in(*member); });
}

class validator {
 public:
  validator(document& whole, const type_system& types, bool suggests)
      : all_(whole.definitions), types_(types), found_{suggests}, refers_(all_.size()) {}

  faults run() && {
    name_definitions();
    for (current_ = 0; current_ < all_.size(); ++current_) check(all_[current_]);
    for (std::size_t i = 0; i < all_.size(); ++i) measure(i, 0);
    // What is wrong so far hides variables and spreads: more would be told than is wrong.
    if (!found_.all.empty()) return std::move(found_.all);
    for (std::size_t i = 0; i < all_.size(); ++i)
      if (all_[i].is != purpose::fragment) check_variables(i);
    for (std::size_t i = 0; i < all_.size(); ++i)
      if (refers_[i].reached_by == 0)
        found_.add("unused_fragment", "no operation uses the fragment " + in_quotes(all_[i].name), all_[i].at);
    return std::move(found_.all);
  }

 private:
  value_check values() { return {found_, refers_[current_].variables}; }

  const named_type* type_named(std::string_view name, place at) {
    const auto* const type = types_.find(name);
    if (!type) found_.add_unknown("unknown_type", "there is no type ", name, types_.all(), at);
    return type;
  }

  const named_type* condition(std::string_view name, place at) {
    const auto* const type = type_named(name, at);
    if (!type || type->is_composite()) return type;
    found_.add("wrong_type", "a fragment must be on an object or a union, which " + type->name + " is not", at);
    return nullptr;
  }

  void name_definitions() {
    std::set<std::string_view> operations;
    for (std::size_t i = 0; i < all_.size(); ++i) {
      auto& one = all_[i];
      const bool fragment = one.is == purpose::fragment;
      if (!(fragment ? fragments_.emplace(one.name, i).second : operations.insert(one.name).second) ||
          (!fragment && operations.size() > 1 && operations.contains("")))
        found_.add("duplicate_name", "each fragment, and each of several operations, must have a unique name", one.at);
      one.on = fragment                      ? condition(one.type_name, one.at)
               : one.is == purpose::query    ? types_.query
               : one.is == purpose::mutation ? types_.mutation
                                             : types_.subscription;
      if (!one.on && !fragment) found_.add("unknown_type", "this node has no operations of that kind", one.at);
    }
  }

  void check(definition& one) {
    check(one.directives, false);
    for (auto& defined : one.variables) {
      check(defined.directives, false);
      if (!(defined.type = type_named(defined.type_name, defined.at))) continue;
      if (defined.type->is_composite())
        found_.add("wrong_type", defined.type->name + " is an output type and cannot be used for a variable",
                   defined.at);
      else if (defined.preset)
        values().one({&*defined.preset, {defined.type, defined.wraps}});
    }
    if (one.on) check(one.below, *one.on);
  }

  /// The only ones for documents are those of selections.
  void check(const std::vector<directive>& all, bool of_selection) {
    for (const auto& one : all) {
      const auto def = std::ranges::find(types_.directives, one.name, &directive_def::name);
      if (def == types_.directives.end() || !of_selection || def->locations.front() != "FIELD")
        found_.add("unknown_directive", "there is no directive " + in_quotes(one.name) + " for this location", one.at);
      else if (&*std::ranges::find(all, one.name, &directive::name) != &one)
        found_.add("duplicate_directive", in_quotes(one.name) + " is given twice", one.at);
      else
        values().arguments(one.arguments, def->arguments, def->name, one.at);
    }
  }

  void check(std::vector<selection>& set, const named_type& parent) {
    for (auto& one : set) {
      check(one.directives, true);
      one.is == selection::kind::field ? check_field(one, parent) : check_fragment(one, parent);
    }
  }

  void check_field(selection& one, const named_type& parent) {
    one.on = &parent;
    if (!(one.def = parent.find(one.name)))
      return found_.add_unknown("unknown_field", parent.name + " has no field ", one.name, parent.fields, one.at);
    values().arguments(one.arguments, one.def->arguments, one.name, one.at);
    const auto& type = *one.def->type.named;
    if (type.is_leaf() == one.below.empty()) return check(one.below, type);
    found_.add("wrong_selection",
               in_quotes(one.name) + " is of the type " + type.name +
                   (type.is_leaf() ? ", which has no fields" : ": select its fields in braces"),
               one.at);
  }

  void check_fragment(selection& one, const named_type& parent) {
    if (one.is == selection::kind::inline_fragment) {
      one.on = one.name.empty() ? &parent : condition(one.name, one.at);
      if (one.on) check(one.below, *one.on);
    } else if (const auto known = fragments_.find(one.name); known != fragments_.end()) {
      one.on = all_[known->second].on;
      one.spreads = &all_[known->second].below;
      refers_[current_].fragments.push_back(known->second);
    } else {
      found_.add("unknown_fragment", "there is no fragment " + in_quotes(one.name), one.at);
    }
    if (one.on && !overlap(*one.on, parent))
      found_.add("wrong_type", "no " + parent.name + " is ever of the type " + one.on->name, one.at);
  }

  std::size_t measure(std::size_t number, std::size_t depth) {
    auto& its = refers_[number];
    if (its.open) {
      found_.add("fragment_cycle", "the fragment " + in_quotes(all_[number].name) + " spreads itself", all_[number].at);
      return 0;
    }
    if (its.height == 0 && depth < nesting_max) {
      its.open = true;
      for (const auto next : its.fragments) its.height = std::max(its.height, measure(next, depth + 1));
      its.open = false;
      ++its.height;
    }
    if (depth + std::max<std::size_t>(1, its.height) > nesting_max && found_.all.empty())
      found_.all.push_back(beyond("too_deep", nesting_max, "levels of nested fragments are allowed", all_[number].at));
    return its.height;
  }

  void check_variables(std::size_t number) {
    std::map<std::string_view, std::pair<const variable*, bool>> defined;  // and whether it is used
    for (const auto& one : all_[number].variables)
      if (!defined.try_emplace(one.name, &one, false).second)
        found_.add("duplicate_name", "there are two variables " + in_quotes(one.name), one.at);
    for (std::vector waiting{number}; !waiting.empty();) {
      auto& its = refers_[waiting.back()];
      waiting.pop_back();
      if (std::exchange(its.reached_by, number + 1) == number + 1) continue;
      waiting.insert(waiting.end(), its.fragments.begin(), its.fragments.end());
      for (const auto& use : its.variables) {
        const auto known = defined.find(use.written->text);
        if (known != defined.end()) known->second.second = true;
        check_use(use, known == defined.end() ? nullptr : known->second.first);
      }
    }
    for (const auto& [name, one] : defined)
      if (!one.second) found_.add("unused_variable", "the variable " + in_quotes(name) + " is not used", one.first->at);
  }

  void check_use(const variable_use& use, const variable* defined) {
    if (found_.all.size() == findings::told_max || (defined && fits(*defined, use))) return;
    const auto name = "the variable " + in_quotes(use.written->text);
    if (!defined) return found_.add("unknown_variable", name + " is not defined", use.written->at);
    found_.add("wrong_type",
               name + " is of the type " + type_ref{defined->type, defined->wraps}.text() +
                   ", but the expected type is " + use.wanted.text() + (use.of_one_of ? "!" : ""),
               use.written->at);
  }

  std::vector<definition>& all_;
  const type_system& types_;
  findings found_;
  std::vector<references> refers_;
  std::map<std::string_view, std::size_t> fragments_;
  std::size_t current_ = 0;
};

}  // namespace

faults validate(document& whole, const type_system& types, bool suggests) {
  auto found = validator(whole, types, suggests).run();
  if (!found.empty()) return found;
  const auto last = check_merging(whole);
  return last ? faults{*last} : faults{};
}

}  // namespace bv::graphql
