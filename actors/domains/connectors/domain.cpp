#include "actors/domains/connectors/connectors.hpp"
#include "actors/domains/connectors/views/connector_list.hpp"
#include "actors/domains/connectors_aggregates.hpp"

namespace bv::connectors {

bv::domain domain() {
  return bv::domain("bv_connectors").aggregate(aggregates()).view(make_connector_list(), {make_list_connectors});
}

}  // namespace bv::connectors
