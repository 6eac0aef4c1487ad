#include <bitvelocity/domain.hpp>

#include "base/hash.hpp"

namespace bv {

sample_command detail::make_sample(std::string_view type, std::string_view id, bytes command, std::string principal) {
  sample_command request;
  request.entity = entity_key::trusted(entity_key::default_tenant, type, id);
  request.command_id = "sample-" + to_hex(hash128(principal + "/" + command));
  request.command = std::move(command);
  request.from.principal = std::move(principal);
  return request;
}

}  // namespace bv
