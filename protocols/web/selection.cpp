#include "protocols/web/selection.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <set>

#include "protocols/web/application.hpp"

namespace bv::web {
namespace {

/// The strings in a member of a manifest entry. The manifest may come from `[web] folder`, so it can have any shape.
std::vector<std::string> manifest_strings(const boost::json::value& entry, const char* key) {
  const auto* member = entry.is_object() ? entry.get_object().if_contains(key) : nullptr;
  if (member == nullptr) return {};
  if (member->is_string()) return {member->get_string().c_str()};
  if (!member->is_array()) return {};
  std::vector<std::string> strings;
  for (const auto& item : member->get_array())
    if (item.is_string()) strings.emplace_back(item.get_string().c_str());
  return strings;
}

/// The files of the entries `pending`, and of all entries that they import directly or indirectly.
std::set<std::string> reachable_assets(const boost::json::object& manifest, std::vector<std::string> pending) {
  std::set<std::string> visited;
  std::set<std::string> assets;
  while (!pending.empty()) {
    const auto [name, is_new] = visited.insert(pending.back());
    pending.pop_back();
    const auto* entry = manifest.if_contains(*name);
    if (!is_new || entry == nullptr) continue;
    for (const auto* key : {"file", "css", "assets"})
      for (auto& asset : manifest_strings(*entry, key)) assets.insert(std::move(asset));
    for (const auto* key : {"imports", "dynamicImports"})
      for (auto& imported : manifest_strings(*entry, key)) pending.push_back(std::move(imported));
  }
  return assets;
}

void remove_unused_assets(files& all, const std::vector<std::string>& removed_pages,
                          const std::vector<std::string>& kept_pages) {
  const auto manifest_file = all.find("assets.json");
  if (manifest_file == all.end()) return;
  boost::system::error_code parse_error;
  const auto parsed = boost::json::parse(*manifest_file->second.plain, parse_error);
  const auto* manifest = parsed.if_object();
  if (manifest == nullptr) return;

  auto unused = reachable_assets(*manifest, removed_pages);
  for (const auto& asset : reachable_assets(*manifest, kept_pages)) unused.erase(asset);

  boost::json::object remaining;
  for (const auto& entry : *manifest) {
    const auto names = manifest_strings(entry.value(), "file");
    if (names.empty() || !unused.contains(names.front())) remaining.emplace(entry.key(), entry.value());
  }
  manifest_file->second = http::make_document(manifest_file->second.media_type, boost::json::serialize(remaining));
  for (const auto& asset : unused) all.erase(asset);
}

}  // namespace

void select_pages(files& all, const std::vector<std::string>& apps) {
  std::vector<std::string> kept_pages;
  std::vector<std::string> removed_pages;
  for (const auto& [name, file] : all) {
    const auto page = application_of(name, *file.plain);
    if (!page) continue;
    const bool is_on = page->app.empty() || std::ranges::find(apps, page->app) != apps.end();
    (is_on ? kept_pages : removed_pages).push_back(name);
  }
  if (removed_pages.empty()) return;
  for (const auto& name : removed_pages) all.erase(name);
  remove_unused_assets(all, removed_pages, kept_pages);
}

}  // namespace bv::web
