#pragma once

#include <string>
#include <string_view>
#include <vector>

/// A category is a path, as "Kitchen > Mugs".
namespace bv::common {

/// Of "Kitchen > Mugs", "Kitchen" and "Mugs".
std::vector<std::string> category_steps(std::string_view category);

/// The same for all ways to write one category: case, accents and the spaces around ">" do not matter.
std::string category_key(std::string_view category);

/// Whether it is `ancestor` or below it. All are below the empty one.
bool is_in_category(std::string_view category, std::string_view ancestor);

}  // namespace bv::common
