#include "tools/server/node/apps/app_agreement.hpp"

#include "base/text/split.hpp"

namespace bv::tools {

app_agreement::app_agreement(const std::vector<domain>& hosted, reserved_names& reserved, runtime::note_handler notes,
                             shared_settings settings)
    : hosted_(hosted),
      choice_(app_choice_of(hosted)),
      reserved_(reserved),
      notes_(std::move(notes)),
      settings_(std::move(settings)) {}

void app_agreement::watch(cluster::link_options& links) {
  links.apps = {join(choice_.on, ","), reserved_.announced(), settings_.digests()};
  links.on_peer = std::bind_front(&app_agreement::on_peer, this);
}

void app_agreement::on_peer(const std::string& node, const cluster::announced_apps& apps, bool is_up) {
  if (const auto stored = reserved_.add(apps.reserved_names); !stored)
    notes_({runtime::note_level::error, "cannot record which applications have data: " + describe(stored.error())});
  const auto theirs = apps.on ? split(*apps.on, ',') : choice_.by_default;
  const std::scoped_lock lock(mutex_);
  differing_.erase(node);
  if (is_up && theirs != choice_.on) {
    differing_.emplace(node, theirs);
    notes_({runtime::note_level::warning, difference_to(node, theirs) + " (" + code + ")"});
  }
  differs_ = !differing_.empty();
  setting_warnings_.erase(node);
  if (const auto names = settings_.differences(apps.setting_digests); is_up && !names.empty()) {
    const auto& warning = setting_warnings_[node] =
        "node " + node + " and this node differ in " + join(names, ", ") + "; give all nodes the same values";
    notes_({runtime::note_level::warning, warning + " (settings_differ)"});
  }
}

std::vector<std::string> app_agreement::differing_settings() const {
  const std::scoped_lock lock(mutex_);
  std::vector<std::string> lines;
  lines.reserve(setting_warnings_.size());
  for (const auto& entry : setting_warnings_) lines.push_back(entry.second);
  return lines;
}

std::string app_agreement::difference_to(const std::string& node, const app_names& apps) const {
  return "node " + node + " has [node] apps = " + to_toml_list(apps) + ", but this node has " +
         to_toml_list(choice_.on) + "; give all nodes the same list";
}

std::vector<std::string> app_agreement::problems() const {
  const std::scoped_lock lock(mutex_);
  std::vector<std::string> lines;
  lines.reserve(differing_.size());
  for (const auto& [node, apps] : differing_)
    lines.push_back(difference_to(node, apps) + ", or stop the node whose list is wrong (" + code + ")");
  return lines;
}

result<void> app_agreement::check_type(std::string_view type) const {
  constexpr int retry_after_ms = 1000;
  const auto* const owner = differs_ ? find_domain_of(hosted_, type) : nullptr;
  if (!owner) return {};
  const std::scoped_lock lock(mutex_);
  for (const auto& [node, apps] : differing_)
    if (!is_hosted(owner->apps, apps))
      return failure(error{error_kind::unavailable,
                           "apps_differ",
                           "'" + std::string(type) + "' is unavailable: " + difference_to(node, apps),
                           {},
                           retry_after_ms});
  return {};
}

}  // namespace bv::tools
