#pragma once

#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/schema/contract.hpp"

namespace bv::schema {

namespace told {
struct meanings;  // base/schema/cluster/meanings.hpp
}

/// What stored events and states say under these contracts. Equal for equal contracts, in whatever order they come.
told::meanings meanings_of(std::vector<const aggregate_contract*> contracts);
/// The same as bytes.
bytes encoded_meanings(const std::vector<const aggregate_contract*>& contracts);

/// What becomes of events and states that were stored under other contracts: a line for each member.
struct meaning_change {
  std::vector<std::string> misread;  ///< seat.Event.released would be read as expired
  std::vector<std::string> gone;     ///< seat.Event.sold is gone
  std::vector<std::string> renamed;  ///< seat.State.holder is now called guest. It stays readable
  std::vector<std::string> added;    ///< seat.Event.cleaned; of an aggregate that is new, its name alone
  std::vector<std::string> unknown;  ///< aggregates that are not there any more

  /// Whether everything that is stored can still be read for what it is.
  [[nodiscard]] bool keeps_all() const { return misread.empty() && gone.empty(); }
};
meaning_change compare(const told::meanings& before, const told::meanings& now);

/// The first of them in one line, and how many more there are.
std::string in_a_line(const std::vector<std::string>& members);

}  // namespace bv::schema
