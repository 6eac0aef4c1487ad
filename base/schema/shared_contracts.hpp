#pragma once

#include <string_view>

/// The files that every contract imports, kept in the program.
namespace bv::schema::shared_contracts {

extern const std::string_view vocabulary;  ///< base/schema/bv.capnp
extern const std::string_view common;      ///< base/schema/common.capnp

}  // namespace bv::schema::shared_contracts
