#pragma once

#include <string>

#include "base/schema/generator/model.hpp"

namespace bv::generator {

/// `cart.hpp`: the value types and what can be done with them; includes nothing of Cap'n Proto.
std::string emit_header(const file& from);
/// `cart.wire.hpp`: conversion to and from Cap'n Proto's readers and builders, for the generated sources.
std::string emit_wire_header(const file& from);
/// `cart.cpp`.
std::string emit_source(const file& from);

/// The path of a contract's generated files, without an extension. Contracts import base/schema by its released path.
inline std::string base_name(const std::string& path) {
  auto name = path.substr(0, path.rfind('.'));
  for (const std::string own : {"common.capnp", "cluster/", "replication/", "runtime/", "sagas/"})
    if (path.starts_with("protocols/schema/" + own)) return "base" + name.substr(name.find('/'));
  return name;
}

}  // namespace bv::generator
