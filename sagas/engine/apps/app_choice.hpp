// An application is a named set of built-in domains that can be switched off (docs/operating/applications.md).
// The primary service is an external service that the program supplies to the sagas of all domains.
#pragma once

#include <string>
#include <vector>

#include "sagas/engine/domain.hpp"

namespace bv::sim {
struct primary_service;
}

namespace bv {

using app_names = std::vector<std::string>;

/// Which applications a program hosts.
struct app_choice {
  app_names on;                        ///< sorted, with those that the chosen ones require
  app_names by_default;                ///< what the program hosts if the user does not choose
  bool is_explicit = false;            ///< the user has chosen
  bool calls_primary_service = false;  ///< an application that is on calls it
  std::vector<domain> off = {};        ///< the domains that are not hosted; their data may still be stored
  const sim::primary_service* primary_service_double = nullptr;  ///< null: the simulator has none
};

/// The choice that produced the built-in domains among `hosted`. It is empty if there are none.
const app_choice& app_choice_of(const std::vector<domain>& hosted);

/// Whether a part that belongs to `apps` is hosted while the applications `on` are.
bool is_hosted(const app_names& apps, const app_names& on);

/// The domains among `built_in` that `choice.on` hosts; this fills in `choice.off`. They neither follow nor call the
/// types of the others, because a user may define types with those names.
std::vector<domain> choose_domains(const std::vector<domain>& built_in, app_choice choice);

/// The domain that has an aggregate type, or null.
const domain* find_domain_of(const std::vector<domain>& all, std::string_view type);

/// Whether `hosted` must ignore the entities of a type: it knows the name as that of an application that is off.
bool is_hidden_from(const domain& hosted, std::string_view type);

/// Whether two contracts are versions of the same Cap'n Proto file.
bool have_same_origin(const schema::aggregate_contract& left, const schema::aggregate_contract& right);

/// Whether a stored contract is that of an application that is off.
bool belongs_to_app_that_is_off(const std::vector<domain>& hosted, const schema::aggregate_contract& stored);

/// A sentence to append to an error about a name that `owner` has taken. Empty if no application hosts `owner`.
std::string how_to_free_name(const domain* owner);

/// As TOML: ["a", "b"].
std::string to_toml_list(const app_names& apps);

}  // namespace bv
