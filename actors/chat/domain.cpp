// Chat rooms and direct messages. Start with contracts/room.capnp, then read rules/, views/ and sagas/.

#include <bitvelocity/domain.hpp>

#include "actors/chat/chat.hpp"
#include "actors/chat_aggregates.hpp"

namespace bv::chat {

bv::domain domain() {
  return bv::domain("bv_chat")
      .aggregate(aggregates())
      .view(make_chat_view())
      .view(make_pictures_view())
      .reaction(make_reactions());
}

}  // namespace bv::chat
