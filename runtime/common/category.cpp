#include "runtime/common/category.hpp"

#include "base/text/split.hpp"
#include "runtime/common/text.hpp"

namespace bv::common {

std::vector<std::string> category_steps(std::string_view category) {
  std::vector<std::string> steps;
  for (const auto& step : split(category, '>'))
    if (const auto first = step.find_first_not_of(' '); first != step.npos)
      steps.push_back(step.substr(first, step.find_last_not_of(' ') + 1 - first));
  return steps;
}

std::string category_key(std::string_view category) { return join(category_steps(folded(category)), ">"); }

bool is_in_category(std::string_view category, std::string_view ancestor) {
  const auto above = category_key(ancestor);
  return above.empty() || (category_key(category) + '>').starts_with(above + '>');
}

}  // namespace bv::common
