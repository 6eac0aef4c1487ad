#include "actors/domains/identity/identity.hpp"
#include "actors/domains/identity/views/directory.hpp"
#include "actors/domains/identity_aggregates.hpp"

namespace bv::identity {

bv::domain domain() {
  return bv::domain("identity")
      .aggregate(aggregates())
      .view(make_directory(), {make_list_people, make_my_keys, make_list_keys})
      .reaction(audited());
}

}  // namespace bv::identity
