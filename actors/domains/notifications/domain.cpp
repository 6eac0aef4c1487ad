#include "actors/domains/notifications/notifications.hpp"
#include "actors/domains/notifications/rules/letter_settings.hpp"
#include "actors/domains/notifications/views/outbox.hpp"
#include "actors/domains/notifications_aggregates.hpp"

namespace bv::notifications {

bv::domain domain() {
  return bv::domain("post")
      .aggregate(aggregates())
      .view(make_outbox(), {make_list_letters, make_preview_letter})
      .reaction(reactions())
      .configured({letters_table(), letters_rows});
}

}  // namespace bv::notifications
