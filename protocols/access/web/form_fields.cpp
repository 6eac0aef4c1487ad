#include "protocols/access/web/form_fields.hpp"

#include "base/text/percent.hpp"
#include "protocols/http/core/target.hpp"

namespace bv::access {

result<form_fields> form_fields::parse(std::string_view text) {
  const auto refused = [](std::string why) { return failure(error_kind::invalid, "invalid_request", std::move(why)); };
  if (text.size() > size_bytes_max) return refused("the form is longer than 32 KiB");
  const auto whole = "/?" + std::string(text);
  http::target read;
  if (!read.parse(whole)) return refused("the form is not URL-encoded");
  form_fields made;
  for (const auto& [name, value] : read.query())
    if (!made.all_.emplace(name, value).second) return refused("a parameter is given twice");
  return made;
}

const std::string& form_fields::operator[](std::string_view name) const {
  static const std::string absent;
  const auto found = all_.find(name);
  return found == all_.end() ? absent : found->second;
}

std::string form_fields::text(std::string_view without) const {
  std::string made;
  for (const auto& [name, value] : all_) {
    if (!without.empty() && name == without) continue;
    append_percent_encoded(made.append(made.empty() ? "" : "&"), name);
    append_percent_encoded(made += '=', value);
  }
  return made;
}

}  // namespace bv::access
