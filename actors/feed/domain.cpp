#include <bitvelocity/domain.hpp>

#include "actors/feed/sagas/reactions.hpp"
#include "actors/feed/views/read_model.hpp"
#include "actors/feed_aggregates.hpp"

namespace bv::feed {

bv::domain domain() { return bv::domain("bv_feed").aggregate(aggregates()).view(read_model()).reaction(reactions()); }

}  // namespace bv::feed
