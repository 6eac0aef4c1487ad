// Which variant of a feature a user gets. A query asks `variant_of`, and names the experiment in its response if there
// is a variant. The client sends `bv_participant.expose` once it has shown the result.
#pragma once

#include <bitvelocity/rows.hpp>
#include <optional>
#include <string>
#include <string_view>

namespace bv::experiments {

namespace results {
struct run;
}

inline constexpr std::string_view view_name = "bv_experiments";

/// The key of an experiment's latest run in the read model.
std::string latest_run_key(std::string_view id);

/// The user's variant. Nothing if the run is stopped, or if the user is outside its share.
std::optional<std::string> assign(const results::run& run, std::string_view user);

/// The caller's variant, for a query of any read model. Nothing if the experiment is not running, or if the caller is
/// outside its share or cannot record an exposure. Treat an unknown variant as the default. Reads one row.
std::optional<std::string> variant_of(const table& all, std::string_view id);

}  // namespace bv::experiments
