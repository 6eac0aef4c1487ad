#pragma once

#include "actors/devices/contracts/fleet.hpp"
#include "actors/devices/views/registry.hpp"
#include "actors/devices_aggregates.hpp"
#include "include/bitvelocity/testing.hpp"
#include "runtime/common/rows.hpp"

namespace bv::devices {

/// Gives a decision a row of the registry, in the default tenant.
template <class Row>
void know(test::known_facts& facts, char table, std::string_view name, const Row& row) {
  facts.put(std::string(registry_name), common::row_key(table, {"default", name}), encode(row));
}

}  // namespace bv::devices
