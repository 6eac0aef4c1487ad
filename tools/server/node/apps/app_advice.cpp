#include "tools/server/node/apps/app_advice.hpp"

#include <algorithm>

#include "base/schema/contract.hpp"
#include "base/text/split.hpp"
#include "sagas/engine/apps/app_choice.hpp"

namespace bv::tools {
namespace {

bool has_path(const domain& part, std::string_view path) {
  const auto is_same = [segments = split(path, '/')](const schema::route& route) {
    return std::ranges::equal(split(route.path, '/'), segments, [](const std::string& left, const std::string& right) {
      return left == right || (left.starts_with('{') && right.starts_with('{'));
    });
  };
  for (const auto& type : part.aggregates) {
    if (std::ranges::any_of(type->contract().state_routes(), is_same)) return true;
    for (const auto& command : type->contract().commands())
      if (std::ranges::any_of(command.routes, is_same)) return true;
  }
  for (const auto& view : part.views)
    for (const auto& make : view.queries)
      if (is_same(make(nullptr)->contract().route())) return true;
  return false;
}

}  // namespace

error with_app_advice(error problem, const std::vector<domain>& hosted) {
  const auto& choice = app_choice_of(hosted);
  const bool may_name_app =
      problem.code == "unknown_type" || problem.code == "config_value" || problem.code == "policy_invalid";
  if (may_name_app && choice.is_explicit && !choice.off.empty())
    problem.message +=
        " ([node] apps is " + to_toml_list(choice.on) + ", so the names of other applications do not exist)";
  if (problem.code != "route_taken") return problem;
  const auto owner = std::ranges::find_if(
      hosted, [&](const domain& part) { return !part.apps.empty() && has_path(part, problem.context); });
  if (owner != hosted.end()) problem.message += how_to_free_name(&*owner);
  return problem;
}

}  // namespace bv::tools
