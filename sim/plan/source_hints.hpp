#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace bv::sim {

/// What a domain's source code suggests to the explorer, beyond its contracts. Any of it may be incomplete or wrong.
struct source_hints {
  std::set<std::string> names;  ///< the string constants that could name a type, a query or a saga
  std::set<std::string> texts;  ///< those with which it compares a value
  std::set<std::int64_t> numbers;
  std::set<std::string> roles;                                  ///< that its rules ask for
  std::set<std::string> services;                               ///< the HTTP services that its sagas call
  std::set<std::string> started_sagas;                          ///< by other sagas
  std::map<std::string, std::set<std::string>> payload_fields;  ///< by saga: what it may read from a signal
  std::map<std::string, std::vector<std::string>> step_lines;   ///< by workflow: "FILE:LINE" of each step

  void merge(source_hints other) {
    names.merge(other.names);
    texts.merge(other.texts);
    numbers.merge(other.numbers);
    roles.merge(other.roles);
    services.merge(other.services);
    started_sagas.merge(other.started_sagas);
    payload_fields.merge(other.payload_fields);
    step_lines.merge(other.step_lines);
  }
};

}  // namespace bv::sim
