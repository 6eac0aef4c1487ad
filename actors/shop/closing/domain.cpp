#include <bitvelocity/domain.hpp>

#include "actors/closing_aggregates.hpp"
#include "actors/shop/closing/closing.hpp"
#include "actors/shop/closing/views/closed_days.hpp"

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
