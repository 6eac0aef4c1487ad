#include "protocols/edge/rights/caller.hpp"

#include <algorithm>

#include "base/schema/restricted/redaction.hpp"
#include "base/schema/vocabulary.hpp"
#include "base/signature.hpp"

namespace bv::edge {
namespace {

/// The scope without what says for whose entities it is, and that.
std::pair<std::string_view, reach> taken_apart(std::string_view granted) {
  constexpr std::string_view any = schema::vocabulary::for_anybodys;
  if (!granted.ends_with(any)) return {granted, reach::own};
  return {granted.substr(0, granted.size() - any.size()), reach::any};
}

bool must_be_named(std::string_view scope) {
  return scope == schema::internal_fields_scope || scope == schema::secret_fields_scope ||
         scope == schema::retracted_fields_scope;
}

}  // namespace

reach reach_of(const std::vector<std::string>& granted, std::string_view scope) {
  auto most = reach::none;
  for (const auto& one : granted)
    if (const auto [name, whose] = taken_apart(one); name == "*" || name == scope) most = std::max(most, whose);
  return most;
}

bool holds(const std::vector<std::string>& granted, std::string_view scope) {
  const auto [name, whose] = taken_apart(scope);
  if (!must_be_named(name)) return reach_of(granted, name) >= whose;
  return std::ranges::any_of(granted, [name = name](const auto& one) { return taken_apart(one).first == name; });
}

std::vector<std::string> narrowed(const std::vector<std::string>& granted, const std::vector<std::string>& limit) {
  std::vector<std::string> both;
  for (const auto* list : {&limit, &granted})
    for (const auto& one : *list) {
      const auto name = taken_apart(one).first;
      const auto whose = std::min(reach_of(granted, name), reach_of(limit, name));
      if (whose > reach_of(both, name) || (whose != reach::none && !holds(both, name)))
        both.push_back(std::string(name) + (whose == reach::any ? schema::vocabulary::for_anybodys : ""));
    }
  return both;
}

bool covers(const std::vector<std::string>& granted, const std::vector<std::string>& wanted) {
  return std::ranges::all_of(wanted, [&](const std::string& one) {
    const auto [name, whose] = taken_apart(one);
    return reach_of(granted, name) >= whose;
  });
}

std::string_view to_string(proof shown) {
  constexpr std::string_view names[] = {"name", "nothing", "token", "cookie", "key", "certificate"};
  return names[static_cast<std::size_t>(shown)];
}

bool bearer::revoked() const {
  return std::ranges::any_of(rests_on, [](const revocation& one) { return one->load(std::memory_order_relaxed); });
}

std::string caller::role_names() const {
  if (acts_for_another()) return {};
  std::string names = is_operator_ && std::ranges::count(is_->roles, "admin") == 0 ? "admin" : "";
  for (const auto& role : is_->roles) names.append(names.empty() ? "" : " ").append(role);
  return names;
}

std::string caller::signature() const { return bv::signature{principal_, actor()}.text(); }

bool caller::is_anonymous_or_guest() const {
  return is_->shown == proof::nothing || std::ranges::count(is_->roles, "guest") > 0;
}

bool caller::covers(const caller& other) const {
  // Policies may ask for roles and factors.
  return edge::covers(scopes(), other.scopes()) && is_->roles == other.is_->roles && is_->factors >= other.is_->factors;
}

}  // namespace bv::edge
