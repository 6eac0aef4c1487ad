#include "protocols/identity/identity.hpp"
#include "protocols/identity/views/directory.hpp"
#include "protocols/identity_aggregates.hpp"

namespace bv::identity {

bv::domain domain() {
  return bv::domain("identity")
      .aggregate(aggregates())
      .view(make_directory(), {make_list_people, make_my_keys, make_list_keys})
      .reaction(audited());
}

}  // namespace bv::identity
