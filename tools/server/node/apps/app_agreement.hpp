#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <string>

#include "protocols/cluster/channel/options.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "tools/server/node/apps/reserved_names.hpp"
#include "tools/server/node/config/shared_settings.hpp"

namespace bv::tools {

/// Compares this node's applications with those of the nodes that it has links to. A leader without an application
/// would reject its commands permanently, which makes sagas compensate. So while a peer lacks one, this node rejects
/// the requests for its types as temporarily unavailable. A difference in another shared setting is only reported.
/// Threads: any.
class app_agreement {
 public:
  static constexpr const char* code = "apps_differ";

  /// `hosted` and `reserved` must outlive it.
  app_agreement(const std::vector<domain>& hosted, reserved_names& reserved, runtime::note_handler notes,
                shared_settings settings);

  /// Makes links announce the applications and report their peers. It must outlive them.
  void watch(cluster::link_options& links);

  [[nodiscard]] bool differs() const { return differs_; }
  /// One line for each node with another list, with the remedy.
  [[nodiscard]] std::vector<std::string> problems() const;
  /// The same for each node that differs in other shared settings.
  [[nodiscard]] std::vector<std::string> differing_settings() const;
  /// Error `apps_differ`.
  [[nodiscard]] result<void> check_type(std::string_view type) const;

 private:
  void on_peer(const std::string& node, const cluster::announced_apps& apps, bool is_up);
  [[nodiscard]] std::string difference_to(const std::string& node, const app_names& apps) const;

  const std::vector<domain>& hosted_;
  const app_choice& choice_;
  reserved_names& reserved_;
  const runtime::note_handler notes_;
  const shared_settings settings_;
  mutable std::mutex mutex_;
  std::map<std::string, app_names> differing_;           ///< by node
  std::map<std::string, std::string> setting_warnings_;  ///< by node
  std::atomic<bool> differs_{false};
};

}  // namespace bv::tools
