#include "protocols/mqtt/domain/rules/filter_shapes.hpp"

#include "protocols/mqtt/domain/packets/topics.hpp"
#include "storage/coding.hpp"

namespace bv::mqtt {

filter_shapes::filter_shapes(bytes_view encoded) {
  for (storage::decoder fields(encoded); fields.ok && !fields.rest.empty();) {
    const shape form{fields.varint(), fields.varint(), fields.varint() != 0};
    auto& names = shapes_[form];
    while (names.size() < form.levels) names.emplace_back(fields.prefixed());
  }
}

bytes filter_shapes::encode() const {
  bytes encoded;
  for (const auto& [form, names] : shapes_) {
    for (const auto number : {form.levels, form.wildcards, std::uint64_t{form.is_open}})
      storage::put_varint(encoded, number);
    for (const auto& name : names) storage::put_prefixed(encoded, name);
  }
  return encoded;
}

std::pair<filter_shapes::shape, filter_shapes::common_names> filter_shapes::split(std::string_view filter) {
  constexpr std::size_t name_bytes_max = 32;  // keeps the encoding small
  shape form;
  common_names names;
  for (topic_levels levels(filter); !levels.done();) {
    const auto level = levels.next();
    form.is_open = level == "#";
    if (form.is_open) break;
    form.wildcards |= std::uint64_t{level == "+"} << form.levels++;
    names.emplace_back(
        level == "++" || level.size() > name_bytes_max || names.size() >= always_admitted_levels ? "+" : level);
  }
  return {form, std::move(names)};
}

bool filter_shapes::admits(std::string_view filter) const {
  if (shapes_.size() < count_max) return true;
  const auto form = split(filter).first;
  return form.levels <= always_admitted_levels || shapes_.contains(form);
}

bool filter_shapes::add(std::string_view filter) {
  const auto [form, names] = split(filter);
  auto [known, has_changed] = shapes_.try_emplace(form, names);
  for (std::size_t level = 0; level < names.size(); ++level) {
    auto& common = known->second[level];
    if (common == names[level] || common == "+") continue;
    common = "+";
    has_changed = true;
  }
  return has_changed;
}

std::vector<std::string> filter_shapes::patterns() const {
  std::vector<std::string> all;
  for (const auto& [form, names] : shapes_) {
    std::string pattern;
    for (std::size_t level = 0; level < names.size(); ++level)
      pattern.append(names[level] == "+" && (form.wildcards >> level & 1U) == 0 ? "++" : names[level]).append("/");
    all.push_back(form.is_open ? pattern + "#" : pattern.substr(0, pattern.size() - 1));
  }
  return all;
}

void filter_shapes::for_each_candidate(std::string_view topic,
                                       const std::function<void(std::string_view)>& visit) const {
  std::string filter;
  for (const auto& [form, names] : shapes_) {
    const bool starts_with_wildcard = form.levels == 0 || (form.wildcards & 1U) != 0;
    if (starts_with_wildcard && topic.starts_with('$')) continue;
    filter.clear();
    topic_levels levels(topic);
    std::size_t level = 0;
    for (; level < form.levels; ++level) {
      if (levels.done()) return;  // the shapes are ordered by their levels
      const auto name = levels.next();
      if (names[level] != "+" && names[level] != name) break;
      filter.append(level > 0 ? "/" : "").append((form.wildcards >> level & 1U) != 0 ? "+" : name);
    }
    if (level < form.levels || (!form.is_open && !levels.done())) continue;
    visit(form.is_open ? filter.append(level > 0 ? "/#" : "#") : filter);
  }
}

}  // namespace bv::mqtt
