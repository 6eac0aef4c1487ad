#include <bitvelocity/domain.hpp>

#include "actors/domains/closing/closing.hpp"
#include "actors/domains/closing/views/closed_days.hpp"
#include "actors/domains/closing_aggregates.hpp"

namespace bv::closing {

bv::domain domain() {
  return bv::domain("bv_closing")
      .aggregate(aggregates())
      .view(make_closed_days(), {make_list_closed_days, make_get_open_day, make_check_books})
      .saga(close_days())
      .reaction(schedule_reactions())
      .reaction(mail_summary());
}

}  // namespace bv::closing
