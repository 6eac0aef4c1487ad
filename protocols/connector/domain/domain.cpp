#include "protocols/connector/domain/connectors.hpp"
#include "protocols/connector/domain/views/connector_list.hpp"
#include "protocols/connectors_aggregates.hpp"

namespace bv::connectors {

bv::domain domain() {
  return bv::domain("bv_connectors").aggregate(aggregates()).view(make_connector_list(), {make_list_connectors});
}

}  // namespace bv::connectors
