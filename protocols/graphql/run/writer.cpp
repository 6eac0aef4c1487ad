// One walk over a plan, straight from the messages into the text. The same walk, cut down to the fields behind which the
// door is asked, finds what is missing.
#include "protocols/graphql/run/writer.hpp"

#include <functional>

#include "base/schema/wire_layout.hpp"
#include "protocols/edge/call_note.hpp"
#include "protocols/graphql/run/errors.hpp"

namespace bv::graphql {
namespace {

constexpr std::size_t errors_told_max = 100;

/// Where we are in the answer; put into words only when something is wrong.
struct trail {
  const trail* up;
  std::string_view key;
  std::size_t index = 0;

  [[nodiscard]] std::string text() const {
    return (up ? up->text() + ',' : "[") + (key.empty() ? std::to_string(index) : '"' + std::string(key) + '"');
  }
};

/// Nothing of the answer can be told.
struct no_data {
  fault why;
  std::string path = {};
};

class writer {
 public:
  /// With `wanted` it only looks for what is missing.
  writer(const plan& whole, const asker* by, missing* wanted) : whole_(whole), by_(by), wanted_(wanted) {}

  void write_roots(gathered& from) {
    from_ = &from;
    for (const auto& one : from.roots) {
      root_ = &one;
      write_member(one, {}, nullptr);
    }
  }

  void write_event(const edge::told_event& event) {
    const event_thing thing{event.logged, event.of, &event.after};
    root_ = &whole_.roots.front();
    write_key(*root_);
    write_fetched(*root_, &thing, event.logged.payload, {nullptr, root_->key});
  }

  template <class Write>
  written_answer whole_answer(Write write) && {
    out_.reserve(usual_size_bytes);
    out_ = R"({"data":{)";
    try {
      write();
      out_ += '}';
    } catch (const no_data& none) {
      out_ = R"({"data":null)";
      errors_.clear();
      errors_told_ = 0;
      report(none.why, none.path);
    }
    if (!errors_.empty()) out_.append(R"(,"errors":[)").append(errors_) += ']';
    if (whole_.is != purpose::subscription) write_cost();
    made_.json = std::move(out_ += '}');
    return std::move(made_);
  }

 private:
  static constexpr std::size_t usual_size_bytes = 1000;

  void write_cost() {
    append_number(out_ += R"(,"extensions":{"cost":{"requested":)", whole_.cost);
    append_number(out_ += R"(,"maximum":)", whole_.bounds.cost_max);
    append_number(out_ += R"(,"depth":)", whole_.depth);
    append_number(out_ += R"(,"aliases":)", whole_.aliases);
    out_ += "}}";
  }

  void report(const fault& what, std::string_view path) {
    if (!made_.first_error || edge::is_failure(what.why)) made_.first_error = what.why;
    if (made_.failed_roots.empty() || made_.failed_roots.back() != root_) made_.failed_roots.push_back(root_);
    if (++errors_told_ <= errors_told_max) append_error(errors_ += errors_.empty() ? "" : ",", what, path);
  }

  /// Only what asks the door can fail. All of that may be null, but for `__schema`.
  void fail(const planned& one, const error& why, const trail& here) {
    if (one.def->type.required()) throw no_data{{why, one.at}, here.text() + ']'};
    out_ += "null";
    if (!wanted_) report({why, one.at}, errors_told_ < errors_told_max ? here.text() + ']' : "");
  }

  void write_key(const planned& one) {
    if (out_.size() + errors_.size() > whole_.bounds.answer_size_bytes_max)
      throw no_data{beyond("answer_too_large", whole_.bounds.answer_size_bytes_max,
                           "bytes are allowed in a response; request less data")};
    if (!out_.empty() && out_.back() != '{') out_ += ',';
    (((out_ += '"') += one.key) += '"') += ':';
  }

  void write_member(const planned& one, const subject& on, const trail* up) {
    const auto& by = one.def->by;
    if (wanted_ && !one.asks() && !one.asks_below) return;
    write_key(one);
    if (by.tell && !by.ask) return by.tell(out_, on);
    const trail here{up, one.key};
    if (!one.asks()) return write_inner(one, on, here);
    const auto* const got = by.ask ? answer_for(one) : entity_for(one, on, here);
    if (!got) return;
    if (!*got) return fail(one, got->error(), here);
    (*got)->thing ? write_fetched(one, (*got)->thing.get(), (*got)->message, here) : static_cast<void>(out_ += "null");
  }

  const result<fetched>* answer_for(const planned& one) {
    const auto [place, is_new] = from_->answers.try_emplace(&one);
    if (is_new && wanted_) wanted_->answers.push_back(&*place), wanted_->more_behind |= one.asks_below;
    return &place->second;
  }

  /// Null if its value is written.
  const result<fetched>* entity_for(const planned& one, const subject& on, const trail& here) {
    const auto key = one.def->by.entity(one.on(on, by_));
    if (!key) return fail(one, key.error(), here), nullptr;
    if (!*key) return out_ += "null", nullptr;
    auto place = from_->entities.find(**key);
    if (place == from_->entities.end()) {
      if (!wanted_ || from_->entities.size() == whole_.bounds.entities_max)
        return fail(one,
                    beyond("too_many_entities", whole_.bounds.entities_max, "entities may be read per request").why,
                    here),
               nullptr;
      wanted_->entities.push_back(&*(place = from_->entities.try_emplace(**key).first));
    }
    if (wanted_ && place->second && !place->second->thing) wanted_->more_behind |= one.asks_below;
    return &place->second;
  }

  void write_fetched(const planned& one, const void* thing, bytes_view message, const trail& here) {
    if (wanted_ && !one.asks_below) return;
    const auto size_before = out_.size();
    const auto write = [&](const subject& on) {
      one.def->by.tell ? one.def->by.tell(out_, on) : write_inner(one, on, here);
    };
    const auto read = [&](capnp::MessageReader& reader) { write({reader.getRoot<capnp::AnyStruct>(), thing}); };
    result<void> done;
    try {
      message.empty() ? write({.thing = thing})
                      : static_cast<void>(done = schema::read_message(message, std::ref(read), passes_max));
    } catch (const schema::contract_breach& breach) {
      done = failure(breach.why);
    }
    if (done) return;
    out_.resize(size_before);
    fail(one, {error_kind::internal, done.error().code, done.error().message}, here);
  }

  void write_inner(const planned& one, const subject& on, const trail& here) {
    const auto& by = one.def->by;
    if (!by.inner) return write_object(one, on, here);
    const bool list = one.def->type.is_list() && (!by.has || by.has(on));
    trail element{&here, {}};
    const auto each = [&](const subject& next) {
      if (element.index > 0) out_ += ',';
      write_object(one, next, list ? element : here);
      ++element.index;
    };
    if (list) out_ += '[';
    if (list || !one.def->type.is_list()) by.inner(one.on(on, by_), std::ref(each));
    out_ += list ? "]" : element.index == 0 ? "null" : "";
  }

  void write_object(const planned& one, subject on, const trail& here) {
    std::size_t which = 0;
    if (const auto* const members = one.def->type.named->union_of) {
      const auto& member = member_of(*members, on.stored);
      on.stored = pointer_of(on.stored, member).getAs<capnp::AnyStruct>();
      which = member.ordinal;
    }
    out_ += '{';
    for (const auto& field : one.below[which]) write_member(field, on, &here);
    out_ += '}';
  }

  const plan& whole_;
  const asker* const by_;
  missing* const wanted_;
  gathered* from_ = nullptr;
  const planned* root_ = nullptr;
  std::string out_, errors_;
  std::size_t errors_told_ = 0;
  written_answer made_;
};

}  // namespace

missing find_missing(const plan& whole, const asker& by, gathered& so_far) {
  missing wanted;
  try {
    writer(whole, &by, &wanted).write_roots(so_far);
  } catch (const no_data&) {
    return {};  // writing the answer meets it again
  }
  return wanted;
}

written_answer write_answer(const plan& whole, const asker& by, std::span<gathered> all) {
  writer to(whole, &by, nullptr);
  return std::move(to).whole_answer([&] {
    for (auto& one : all) to.write_roots(one);
  });
}

std::string write_event(const plan& whole, const edge::told_event& event) {
  writer to(whole, nullptr, nullptr);
  return std::move(to).whole_answer([&] { to.write_event(event); }).json;
}

}  // namespace bv::graphql
