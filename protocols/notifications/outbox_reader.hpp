#pragma once

#include <algorithm>
#include <memory>
#include <optional>

#include "protocols/edge/door/door.hpp"
#include "protocols/notifications/domain/contracts/outbox.hpp"

namespace bv::notifications {

/// The outbox from behind the door: so what is mailed is what staff is shown. Threads: any that may wait for the disk.
class outbox_reader {
 public:
  /// Nothing in a program without the domain post. `keys` may be null.
  static std::optional<outbox_reader> of(const edge::node_behind& node, std::shared_ptr<edge::personal_keys> keys) {
    const auto named = [&](const schema::query_contract& wanted) {
      const auto found = std::ranges::find(node.queries, &wanted, [](const auto& one) { return &one->contract(); });
      return found == node.queries.end() ? nullptr : *found;
    };
    outbox_reader made;
    made.list_ = named(contract_of(outbox::list_letters{}));
    made.preview_ = named(contract_of(outbox::preview_letter{}));
    if (keys) made.as_.open = [keys](std::string_view sealed) { return keys->open(sealed); };
    return made.list_ && made.preview_ ? std::optional(std::move(made)) : std::nullopt;
  }

  /// Of all tenants; the oldest of each first.
  [[nodiscard]] result<outbox::letters_page> due(const std::optional<std::string>& cursor) const {
    outbox::list_letters wanted;
    wanted.status = outbox::tray::due;
    wanted.oldest_first = true;
    wanted.cursor = cursor;
    return ask<outbox::letters_page>(*list_, wanted, "");
  }

  [[nodiscard]] result<std::string> written_out(const entity_key& which, outbox::letter_format format) const {
    const outbox::preview_letter wanted{std::string(which.id()), format};
    BV_ASSIGN(auto file, ask<outbox::letter_preview>(*preview_, wanted, which.tenant()));
    return std::move(file.content);
  }

 private:
  template <class Answer, class Query>
  result<Answer> ask(const runtime::query_handler& handler, const Query& query, std::string_view tenant) const {
    BV_ASSIGN(const auto told, handler.answer(encode(query), as_, tenant));
    Answer found;
    BV_TRY(decode(told, found));
    return found;
  }

  std::shared_ptr<const runtime::query_handler> list_, preview_;
  runtime::asking as_{{.source = runtime::origin::node}};
};

}  // namespace bv::notifications
