#include <bitvelocity/view.hpp>

#include "actors/common/listing.hpp"
#include "base/signature.hpp"

namespace bv {

std::string_view table::principal() const { return signature::of(principal_).principal; }

result<std::optional<std::string>> table::walk(std::string_view prefix, const std::optional<std::string>& cursor,
                                               std::size_t limit,
                                               const std::function<result<void>(bytes_view)>& take) const {
  constexpr char cursor_mark = 'v';
  return common::fill_page(all_, {rows::key_in(tenant_, prefix)}, cursor_mark, cursor, limit,
                           [&](const common::index_entry& entry) -> result<bool> {
                             BV_TRY(take(entry.value));
                             return true;
                           });
}

class view::projection final : public runtime::projection {
 public:
  explicit projection(view said) : said_(std::move(said)) {}

  std::string name() const override { return said_.name_; }
  std::uint32_t revision() const override { return said_.revision_.number; }
  runtime::event_order order() const override { return said_.order_; }
  std::vector<runtime::event_interest> interests() const override {
    std::vector<runtime::event_interest> all;
    for (const auto& [type, note] : said_.by_type_) all.push_back({type});
    return all;
  }
  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& all) const override {
    rows of_tenant(all, logged.entity.tenant());
    for (const auto& [type, note] : said_.by_type_)
      if (type == logged.entity.type()) BV_TRY(note(logged, of_tenant));
    return {};
  }

 private:
  const view said_;
};

view& view::add(const schema::aggregate_contract& of, noting note) {
  by_type_.emplace_back(of.name(), std::move(note));
  return *this;
}

view::operator domain_view() const { return {std::make_shared<const projection>(*this), queries_}; }

}  // namespace bv
