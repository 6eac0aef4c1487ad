#pragma once

#include <bitvelocity/app.hpp>
#include <optional>
#include <string>
#include <vector>

#include "sagas/engine/apps/app_choice.hpp"

namespace bv {

/// All that a program can host.
struct app_catalog {
  app_map apps;         ///< those that were compiled
  app_names available;  ///< those of -Dapps, and what they require; sorted
  app_names by_default;
  std::vector<domain> domains;                            ///< of the platform and of all `apps`
  std::vector<edge::protocol> protocols;                  ///< likewise
  std::vector<edge::protocol> primary_service_protocols;  ///< left out if none of the chosen applications calls it
  const sim::primary_service* primary_service_double = nullptr;

  /// Adds applications whose domains are in `domains`. Those in `offered` become available and on by default. Error
  /// `app_invalid`.
  result<void> add(const app_map& added, const app_names& offered);
  /// `chosen` and the applications that they require, sorted. Error `app_unknown`.
  [[nodiscard]] result<app_names> resolve(const app_names& chosen) const;
  /// The domains to host. `on` is from resolve(); nothing means the default.
  [[nodiscard]] std::vector<domain> domains_for(const std::optional<app_names>& on) const;
};

/// The platform and the applications of actors/meson.build, each with its simulation code. All are on by default.
app_catalog built_in_catalog();

}  // namespace bv
