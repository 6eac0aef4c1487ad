// The primary service is the external service that the program supplies to the sagas of all domains. Scenario files
// and traces call it "processor". The simulator schedules its faults and delays, and does not decode its requests.
#pragma once

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "sagas/engine/apps/app_choice.hpp"
#include "sagas/engine/resilience/mock_options.hpp"

namespace bv::sim {

struct mutant;
struct processor_books;

/// The state of the primary service in one run.
class primary_double : public sagas::external_service {
 public:
  /// The response while a fault makes the service decline. Nothing if such a request cannot be declined.
  [[nodiscard]] virtual std::optional<error> rejection_of(const sagas::service_request& request) const = 0;
  [[nodiscard]] virtual processor_books books() const = 0;
};

struct primary_service {
  std::string_view name;  ///< by which sagas call it
  sagas::downstream_policy policy;
  /// The timer and the clock outlive the double.
  std::unique_ptr<primary_double> (*make_double)(const sagas::mock_options&, sagas::timer&, const runtime::clock&);
  std::vector<mutant> (*mutants)();
};

/// Null if the program has none.
inline const primary_service* primary_service_of(const domain_list& hosted) {
  return hosted ? app_choice_of(*hosted).primary_service_double : nullptr;
}

/// Empty if the program has none.
inline std::string_view primary_service_name(const domain_list& hosted) {
  const auto* const service = primary_service_of(hosted);
  return service ? service->name : std::string_view();
}

}  // namespace bv::sim
