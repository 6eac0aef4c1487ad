#include "protocols/notifications/domain/notifications.hpp"
#include "protocols/notifications/domain/rules/letter_settings.hpp"
#include "protocols/notifications/domain/views/outbox.hpp"
#include "protocols/notifications_aggregates.hpp"

namespace bv::notifications {

bv::domain domain() {
  bv::domain post("post");
  post.optional_types.emplace();
  return std::move(post)
      .aggregate(aggregates())
      .view(make_outbox(), {make_list_letters, make_preview_letter})
      .reaction(reactions())
      .configured({letters_table(), letters_rows});
}

}  // namespace bv::notifications
