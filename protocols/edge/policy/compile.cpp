// Each rule is checked, and made a test, once for each action. What the action alone decides is decided here, and what
// stands behind a part that has come out false is not looked at: so `resource is order && resource.total.minor > 0` is
// sound although carts have no such field. What may be absent can be read only behind its `has`.
#include <algorithm>
#include <map>
#include <set>

#include "protocols/edge/policy/names.hpp"

namespace bv::edge::policy {
namespace {

using written_as = expression::kind;
using check = test::kind;
using proven = std::vector<std::string>;  ///< the places that are known to be there

test constant(bool truth) { return {truth ? check::yes : check::no}; }
bool is_constant(const test& it) { return it.of == check::yes || it.of == check::no; }
test negated(test it) {
  return is_constant(it) ? constant(it.of == check::no) : test{check::negation, {}, {}, {std::move(it)}};
}

/// Adds to an `all` or an `any`. False if that decides it.
bool add_part(test& whole, test part) {
  if (!is_constant(part))
    whole.parts.push_back(std::move(part));
  else if ((part.of == check::yes) == (whole.of == check::any))
    whole = std::move(part);
  return !is_constant(whole);
}
test simplified(test whole) {
  if (is_constant(whole) || whole.parts.size() > 1) return whole;
  return whole.parts.empty() ? constant(whole.of == check::all) : std::move(whole.parts.front());
}

/// What holds for all actions.
struct survey {
  std::vector<std::string> groups, types, roles;
  /// A `has` may be false for some actions, but one that is for all is misspelt. By where it is written.
  std::map<const expression*, std::optional<error>> unmet;
};

class compiler {
 public:
  compiler(const element& action, survey& all, program& into)
      : action_(action), groups_(groups_of(action)), all_(all), into_(into) {}

  result<test> truth(const expression& it, proven& there) {
    switch (it.of) {
      case written_as::truth: return constant(it.number != 0);
      case written_as::all:
      case written_as::any: return chain(it, there);
      case written_as::negation: return apart(it.parts[0], there).map(negated);
      case written_as::choice: return choice(it, there);
      case written_as::has: return has(it, there);
      case written_as::is: return is(it.parts[0], it.text);
      case written_as::in: return in(it.parts[0], it.parts[1]);
      case written_as::compare: return compare(it, there);
      case written_as::like: return like(it, there);
      case written_as::contains: return contains(it.parts[0], it.parts[1], there);
      default:
        return value_of(it, type::truth, there).map([](operand read) {
          return test{check::same_number, std::move(read), {-1, 1}};
        });
    }
  }

 private:
  struct typed {
    type is;
    operand read = {};
    const schema::enum_type* values = nullptr;
  };

  /// What it proves does not count outside of it.
  result<test> apart(const expression& it, proven there) { return truth(it, there); }

  result<test> chain(const expression& it, proven& there) {
    test whole{it.of == written_as::all ? check::all : check::any};
    for (const auto& part : it.parts) {
      BV_ASSIGN(auto next, it.of == written_as::all ? truth(part, there) : apart(part, there));
      if (!add_part(whole, std::move(next))) break;
    }
    return simplified(std::move(whole));
  }

  result<test> choice(const expression& it, const proven& there) {
    auto if_so = there;
    BV_ASSIGN(auto asked, truth(it.parts[0], if_so));
    if (is_constant(asked)) return asked.of == check::yes ? apart(it.parts[1], if_so) : apart(it.parts[2], there);
    BV_ASSIGN(auto then, apart(it.parts[1], if_so));
    BV_ASSIGN(auto otherwise, apart(it.parts[2], there));
    return test{check::choice, {}, {}, {std::move(asked), std::move(then), std::move(otherwise)}};
  }

  [[nodiscard]] tl::unexpected<error> no_member(const place& of, const expression& name) const {
    return invalid(name, "for " + groups_.front() + " there is no " + of.written + "." + name.text +
                             hint(name.text, members_of(of, action_)));
  }

  result<place> locate(const expression& it, const proven& there) const {
    if (it.of == written_as::variable) return find_variable(it, action_);
    if (it.of != written_as::member)
      return invalid(it, "expected a value: a number, a string, or a member of principal, resource or context");
    BV_ASSIGN(const auto outer, locate(it.parts[0], there));
    BV_ASSIGN(const auto found, find_member(outer, it, action_));
    if (!found) return no_member(outer, it);
    if (found->optional && std::ranges::count(there, found->written) == 0)
      return invalid(it, found->written + " may be absent: test for it first, as in " + outer.written + " has " +
                             it.text + " && …");
    return *found;
  }

  result<operand> reading(const attribute& what, const expression& at) {
    auto& all = into_.attributes;
    const auto number = static_cast<std::size_t>(std::ranges::find(all, what) - all.begin());
    if (number == attributes_max)
      return invalid(at, "the rules for " + groups_.front() + " read more than 256 different attributes");
    if (number == all.size()) all.push_back(what);
    return operand{static_cast<int>(number)};
  }
  result<test> whether(const attribute& what, const expression& at) {
    return reading(what, at).map([](operand read) { return test{check::same_number, std::move(read), {-1, 1}}; });
  }

  result<typed> value(const expression& it, const proven& there) {
    if (it.of == written_as::number) return typed{type::number, {-1, it.number}};
    if (it.of == written_as::text) return typed{type::text, {-1, 0, it.text}};
    BV_ASSIGN(const auto found, locate(it, there));
    if (found.is == type::record)
      return invalid(
          it, found.written + " is not a value; specify one of its members" + hint("", members_of(found, action_)));
    BV_ASSIGN(auto read, reading(found.read, it));
    return typed{found.is, std::move(read), found.values};
  }
  result<operand> value_of(const expression& it, type wanted, const proven& there) {
    constexpr const char* names[] = {"true or false", "a number", "a string", "a list of strings"};
    BV_ASSIGN(auto found, value(it, there));
    if (found.is == wanted) return std::move(found.read);
    return invalid(it, std::string(names[static_cast<int>(wanted)]) + " is expected here, not " +
                           names[static_cast<int>(found.is)]);
  }

  result<test> has(const expression& it, proven& there) {
    BV_ASSIGN(const auto outer, locate(it.parts[0], there));
    BV_ASSIGN(auto found, find_member(outer, it, action_));
    if (!found) {
      all_.unmet.try_emplace(&it, no_member(outer, it).value());
      return constant(false);
    }
    all_.unmet[&it].reset();
    if (!found->optional) return constant(true);
    there.push_back(found->written);
    found->read.presence = true;
    return whether(found->read, it);
  }

  static bool is_variable(const expression& it, std::string_view name) {
    return it.of == written_as::variable && it.text == name;
  }
  static result<void> check_known(const expression& at, const char* what, const std::string& name,
                                  const std::vector<std::string>& known) {
    if (std::ranges::count(known, name) > 0) return {};
    return invalid(at, std::string("there is no ") + what + " " + name + hint(name, known));
  }

  result<test> is(const expression& left, const std::string& of) const {
    if (!is_variable(left, "resource")) return invalid(left, "only resource can be tested for a type");
    BV_TRY(check_known(left, "type", of, all_.types));
    return constant(action_.of && action_.of->name() == of);
  }

  /// `exactly`: by ==, which knows no groups.
  result<test> in(const expression& left, const expression& right, bool exactly = false) {
    if (right.of == written_as::set && !exactly) {
      test whole{check::any};
      for (const auto& one : right.parts) {
        BV_ASSIGN(auto next, in(left, one));
        if (!is_constant(whole)) add_part(whole, std::move(next));
      }
      return simplified(std::move(whole));
    }
    const auto named = [&](std::string_view variable, std::string_view of) {
      return is_variable(left, variable) && right.of == written_as::entity && (of.empty() || right.text == of);
    };
    const auto id = right.of == written_as::entity ? right.parts[0].text : "";
    const auto is_id = [&](attribute::source from) {
      return reading({from}, left).map([&](operand read) {
        return test{check::same_text, std::move(read), {-1, 0, id}};
      });
    };
    if (named("action", "Action")) {
      BV_TRY(check_known(right, "action", id, all_.groups));
      if (exactly && id.find('.') == id.npos) return invalid(right, id + " is a group of actions: write in, not ==");
      return constant(std::ranges::count(groups_, id) > 0);
    }
    if (named("principal", "User")) return is_id(attribute::source::id);
    if (named("principal", "Role") && !exactly) {
      BV_TRY(check_known(right, "role", id, all_.roles));
      return whether({attribute::source::role, id}, left);
    }
    if (!named("resource", ""))
      return invalid(
          left,
          R"(write principal == User::"ada", principal in Role::"staff", action in Action::"note", resource == note::"ada", or ["a", "b"].contains(…))");
    BV_ASSIGN(const auto of_type, is(left, right.text));
    return of_type.of == check::no ? of_type : is_id(attribute::source::entity);
  }

  bool is_truth(const expression& it, const proven& there) const {
    if (it.of == written_as::member) return locate(it, there).value_or(place{}).is == type::truth;
    return it.of != written_as::number && it.of != written_as::text && it.of != written_as::variable &&
           it.of != written_as::set;
  }

  result<test> same(const expression& left, const expression& right, const proven& there) {
    if (right.of == written_as::entity) return in(left, right, true);
    if (is_truth(left, there)) {
      BV_ASSIGN(auto one, apart(left, there));
      BV_ASSIGN(auto other, apart(right, there));
      return test{check::same_truth, {}, {}, {std::move(one), std::move(other)}};
    }
    BV_ASSIGN(auto first, value(left, there));
    if (first.is == type::texts) return invalid(left, "lists cannot be compared; use contains(…)");
    BV_ASSIGN(auto second, value_of(right, first.is, there));
    if (first.values && right.of == written_as::text)
      BV_TRY(check_known(right, "value", right.text, first.values->values));
    if (left.of == written_as::text && right.of == written_as::member) return same(right, left, there);
    return test{first.is == type::text ? check::same_text : check::same_number, std::move(first.read),
                std::move(second)};
  }

  result<test> compare(const expression& it, const proven& there) {
    const auto& sign = it.text;
    if (sign == "==") return same(it.parts[0], it.parts[1], there);
    if (sign == "!=") return same(it.parts[0], it.parts[1], there).map(negated);
    const bool swapped = sign == ">" || sign == "<=";
    BV_ASSIGN(auto left, value_of(it.parts[swapped], type::number, there));
    BV_ASSIGN(auto right, value_of(it.parts[!swapped], type::number, there));
    test less{check::less, std::move(left), std::move(right)};
    return sign.size() == 1 ? less : negated(less);
  }

  result<test> like(const expression& it, const proven& there) {
    test whole{check::like};
    BV_ASSIGN(whole.left, value_of(it.parts[0], type::text, there));
    for (const auto& piece : std::span(it.parts).subspan(1))
      whole.parts.push_back({check::yes, {}, {-1, 0, piece.text}});
    return whole;
  }

  result<test> contains(const expression& list, const expression& wanted, const proven& there) {
    if (list.of != written_as::set) {
      BV_ASSIGN(auto texts, value_of(list, type::texts, there));
      BV_ASSIGN(auto one, value_of(wanted, type::text, there));
      return test{check::listed, std::move(texts), std::move(one)};
    }
    if (list.parts.empty()) return invalid(list, "the list is empty");
    test whole{check::any};
    for (const auto& one : list.parts) {
      BV_ASSIGN(auto next, same(wanted, one, there));
      if (!is_constant(whole)) add_part(whole, std::move(next));
    }
    return simplified(std::move(whole));
  }

  const element& action_;
  const std::vector<std::string> groups_;
  survey& all_;
  program& into_;
};

survey survey_of(const vocabulary& known, const std::vector<element>& actions) {
  std::set<std::string> groups;
  for (const auto& action : actions)
    for (auto& one : groups_of(action)) groups.insert(std::move(one));
  survey all{{groups.begin(), groups.end()}, {}, known.roles, {}};
  for (const auto* type : known.aggregates) all.types.push_back(type->name());
  return all;
}

}  // namespace

result<std::shared_ptr<const policies>> policies::compile(std::vector<rule> rules, const vocabulary& known) {
  auto made = std::make_shared<policies>();
  made->rules_ = std::move(rules);
  const auto actions = known.actions();
  auto all = survey_of(known, actions);
  std::vector<compiler> compilers;
  for (const auto& action : actions) compilers.emplace_back(action, all, made->by_action_[action.key()]);
  for (const auto& one : made->rules_) {
    const auto in_file = [&](error why) {
      why.context = one.file + ":" + why.context;
      return failure(std::move(why));
    };
    bool applies = false;
    for (std::size_t i = 0; i < actions.size(); ++i) {
      proven there;
      auto checked = compilers[i].truth(one.condition, there);
      if (!checked) return in_file(checked.error());
      if (checked->of == check::no) continue;
      applies = true;
      auto& into = made->by_action_[actions[i].key()];
      (one.forbids ? into.forbids : into.permits).push_back({&one, *std::move(checked)});
    }
    for (const auto& [where, why] : std::exchange(all.unmet, {}))
      if (why) return in_file(*why);
    if (!applies) return in_file(invalid(one.condition, "this rule can never apply").value());
  }
  std::erase_if(made->by_action_,
                [](const auto& one) { return one.second.forbids.empty() && one.second.permits.empty(); });
  return made;
}

}  // namespace bv::edge::policy
