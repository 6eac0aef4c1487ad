#include "protocols/http/route_table.hpp"

#include <algorithm>
#include <span>

#include "protocols/http/core/field_list.hpp"

namespace bv::http {
namespace {

using node = route_table::node;

const node* literal(const node& at, std::string_view segment) {
  for (const auto& [name, child] : at.literals)
    if (name == segment) return child.get();
  return nullptr;
}

const node* descend(const node& at, std::span<const std::string_view> segments, std::vector<std::string_view>& values) {
  if (segments.empty()) return at.empty() ? nullptr : &at;
  const auto rest = segments.subspan(1);
  if (const auto* next = literal(at, segments.front()))
    if (const auto* found = descend(*next, rest, values)) return found;
  if (!at.parameter || segments.front().empty()) return nullptr;
  values.push_back(segments.front());
  if (const auto* found = descend(*at.parameter, rest, values)) return found;
  values.pop_back();
  return nullptr;
}

/// `/api/v1/…` is an alias of `/api/…`, except where a route has that path itself.
const node* descend_or_alias(const node& root, std::span<const std::string_view> segments,
                             std::vector<std::string_view>& values) {
  if (const auto* found = descend(root, segments, values)) return found;
  if (segments.size() < 2 || segments[0] != "api" || segments[1] != "v1") return nullptr;
  const auto* api = literal(root, "api");
  return api ? descend(*api, segments.subspan(2), values) : nullptr;
}

}  // namespace

const endpoint* node::find(method verb) const {
  return by_method[static_cast<std::size_t>(verb == method::head ? method::get : verb)].get();
}

bool node::empty() const {
  for (const auto& one : by_method)
    if (one) return false;
  return true;
}

std::string node::allowed() const {
  std::string list;
  for (const auto verb : {method::get, method::head, method::post, method::put, method::patch, method::remove})
    if (find(verb)) list.append(to_string(verb)) += ", ";
  return list += "OPTIONS";
}

result<void> route_table::add(method verb, std::string_view path, std::unique_ptr<endpoint> what) {
  if (!path.starts_with('/') || verb == method::other)
    return failure(error_kind::invalid, "bad_route", "a route needs a method and a path that starts with '/'",
                   std::string(path));
  auto* at = &root_;
  for (auto rest = path;;) {
    rest.remove_prefix(1);
    const auto segment = rest.substr(0, rest.find('/'));
    rest.remove_prefix(segment.size());
    if (segment.starts_with('{')) {
      if (!at->parameter) at->parameter = std::make_unique<node>();
      at = at->parameter.get();
    } else {
      auto* next = const_cast<node*>(literal(*at, segment));
      if (!next) next = at->literals.emplace_back(segment, std::make_unique<node>()).second.get();
      at = next;
    }
    if (rest.empty()) break;
  }
  auto& place = at->by_method[static_cast<std::size_t>(verb)];
  const bool replaces = std::erase(defaults_, place.get()) > 0;
  if (place && !replaces)
    return failure(error_kind::conflict, "route_taken",
                   "two contracts claim " + std::string(to_string(verb)) + " " + std::string(path), std::string(path));
  place = std::move(what);
  if (replaces || at->pattern.empty()) at->pattern = path;
  return {};
}

result<void> route_table::add_default(method verb, std::string_view path, std::unique_ptr<endpoint> what) {
  const auto* const candidate = what.get();
  auto added = add(verb, path, std::move(what));
  if (added) defaults_.push_back(candidate);
  return !added && added.error().code == "route_taken" ? result<void>{} : added;
}

const node* route_table::find(const std::vector<std::string_view>& segments,
                              std::vector<std::string_view>& values) const {
  values.clear();
  const std::span<const std::string_view> all = segments;
  const auto* found = descend_or_alias(root_, all, values);
  if (found || all.size() < 2 || !all.back().empty()) return found;
  return descend_or_alias(root_, all.first(all.size() - 1), values);
}

void route_table::add_fallback(std::string content_type, std::unique_ptr<endpoint> what) {
  auto& there = fallbacks_.emplace_back(std::move(content_type), node{}).second;
  there.by_method[static_cast<std::size_t>(method::post)] = std::move(what);
}

const node* route_table::fallback_for(std::string_view content_type) const {
  for (const auto& [beginning, there] : fallbacks_)
    if (content_type.starts_with(beginning)) return &there;
  return nullptr;
}

bool route_table::reads_as_it_comes(std::string_view path, std::string_view content_type) const {
  if (!fallback_for(content_type)) return false;
  // Who sends a stream to a path that there is not is told so without waiting for its end.
  const auto* at = &root_;
  any_of(path, '/', [&](std::string_view segment) { return !(at = literal(*at, segment)); });
  return !at || is_read_as_it_comes(path);
}

bool route_table::is_read_as_it_comes(std::string_view path) const {
  return std::ranges::find(read_as_they_come_, path) != read_as_they_come_.end();
}

}  // namespace bv::http
