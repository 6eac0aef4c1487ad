#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

namespace bv::sim {

/// What a domain's source code suggests to the explorer, beyond its contracts. Any of it may be incomplete or wrong.
struct source_hints {
  std::set<std::string> names;  ///< the string constants that could name a type, a query or a saga
  std::set<std::string> texts;  ///< those with which it compares a value
  std::set<std::int64_t> numbers;
  std::set<std::string> services;                                ///< the HTTP services that its sagas call
  std::set<std::string> started_sagas;                           ///< by other sagas
  std::map<std::string, std::set<std::string>> payload_fields;  ///< by saga: what it may read from a signal
};

}  // namespace bv::sim
