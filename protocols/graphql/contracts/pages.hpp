#pragma once

#include <capnp/any.h>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"
#include "base/schema/contract.hpp"

namespace bv::graphql {

/// A query that takes `limit` and `cursor`, and answers with `items` and `nextCursor`.
struct paging {
  const schema::field *limit, *items, *next;
  /// Nothing if it is no such query.
  static std::optional<paging> of(const schema::query_contract& query);
};

/// The rows of an answer that a client has asked for.
///
/// A read model has cursors only for the ends of its pages, and a connection wants one for each row. So that of a row says
/// where its page began, where in it the row was, and what it was called: `~INDEX.HASH.CURSOR`. To go on behind it, the longest
/// page from there is read and the row is looked for: rows that have come or gone before it do not shift the place.
class window {
 public:
  /// Error `cursor_invalid`.
  static result<window> after(const paging& in, std::string_view cursor, std::optional<std::int64_t> first);

  // What the read model is asked.
  [[nodiscard]] const std::string& page_cursor() const { return page_cursor_; }
  [[nodiscard]] std::int64_t page_limit() const;

  // Of its answer.
  struct range {
    std::size_t begin = 0, end = 0;
  };
  [[nodiscard]] capnp::List<capnp::AnyStruct>::Reader rows(capnp::AnyStruct::Reader page) const;
  [[nodiscard]] range shown(capnp::AnyStruct::Reader page) const;
  [[nodiscard]] std::string cursor_of(capnp::AnyStruct::Reader page, std::size_t row) const;
  /// Empty if there is none.
  [[nodiscard]] std::string start_cursor(capnp::AnyStruct::Reader page) const;
  [[nodiscard]] std::string end_cursor(capnp::AnyStruct::Reader page) const;
  [[nodiscard]] bool has_next(capnp::AnyStruct::Reader page) const;
  [[nodiscard]] bool has_previous() const { return behind_ || !page_cursor_.empty(); }

 private:
  struct row_mark {
    std::size_t index = 0;
    std::uint64_t name = 0;
  };
  [[nodiscard]] std::uint64_t name_of(capnp::AnyStruct::Reader row) const;

  paging in_{};
  std::string page_cursor_;
  std::optional<row_mark> behind_;
  std::int64_t first_ = 0;
};

}  // namespace bv::graphql
