#pragma once

#include "actors/common/rows.hpp"
#include "actors/domains/devices/contracts/fleet.hpp"
#include "actors/domains/devices/views/registry.hpp"
#include "actors/domains/devices_aggregates.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::devices {

/// Gives a decision a row of the registry, in the default tenant.
template <class Row>
void know(test::known_facts& facts, char table, std::string_view name, const Row& row) {
  facts.put(std::string(registry_name), common::row_key(table, {"default", name}), encode(row));
}

}  // namespace bv::devices
