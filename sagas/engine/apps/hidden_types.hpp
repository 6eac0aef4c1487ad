#pragma once

#include <memory>
#include <set>
#include <string>

#include "sagas/engine/domain.hpp"
#include "sagas/engine/linking/contract_directory.hpp"

namespace bv::sagas {

using type_names = std::set<std::string, std::less<>>;

/// Disconnects a domain from aggregate types. It gets none of their events, and its commands to them fail with
/// `app_off`. A read model that loses events this way gets another revision, so it is rebuilt when they return.
/// `contracts` must include the hidden types.
void hide_types(domain& hosted, const type_names& hidden, const std::shared_ptr<const contract_directory>& contracts);

}  // namespace bv::sagas
