#pragma once

#include <memory>
#include <string>
#include <vector>

#include "protocols/rest/environment.hpp"

namespace bv::rest {

/// How a command is addressed and answered.
struct command_route {
  const schema::aggregate_contract* contract = nullptr;
  const schema::command_type* command = nullptr;
  schema::entity_source entity = schema::entity_source::path;
  std::uint16_t success = 200;
  std::vector<std::string> parameters = {};  ///< of the path, in order; `id` is the entity's
  std::string prefix = {};                   ///< of an id that is made
};

/// Whether a command's body is of a type and coding that can be read; if not, the status is 415.
result<void> check_body(const request& asked);

/// A command's route.
std::unique_ptr<endpoint> make_command_endpoint(const environment& around, const schema::aggregate_contract& contract,
                                                const schema::command_type& command, const schema::route& route);

/// POST /api/actors/{type}/{id}/{command}: any command of any aggregate.
std::unique_ptr<endpoint> make_any_command_endpoint(const environment& around);

}  // namespace bv::rest
