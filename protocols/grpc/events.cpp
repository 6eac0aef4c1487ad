#include "protocols/grpc/events.hpp"

#include <utility>

#include "base/schema/json/envelope.hpp"
#include "base/schema/message.hpp"
#include "base/text/split.hpp"
#include "protocols/http/stream_listener.hpp"
#include "protocols/http/typed/reading.hpp"

namespace bv::grpc {
namespace {

void put_envelope(std::string& out, const schema::aggregate_contract& of, const runtime::logged_event& event) {
  put_message(out, numbers::envelope, [&] {
    const auto by = schema::cause_of(of, event.principal);
    put_text(out, 1, schema::event_id(event.shard.value, event.offset.value, event.epoch));
    put_text(out, 2, of.find_event(event.ordinal)->type);
    put_text(out, 3, event.entity.type_and_id());
    put_number(out, 4, event.version);
    put_instant(out, 5, event.at);
    put_text(out, 6, schema::trace_id_of(event.trace));
    put_text(out, 7, event.correlation);
    put_text(out, 8, by.actor);
    put_text(out, 9, by.on_behalf_of);
  });
}

class item_format final : public edge::event_format {
 public:
  /// With `described` the payload is an Any.
  item_format(form as, const described_services* described) : as_(as), described_(described) {}

  /// The hub has read the event before: it can't fail here.
  std::string render(const edge::told_event& event) const override {
    std::string out;
    if (described_)
      put_any(out, event);
    else
      static_cast<void>(put_event(out, event.of, event.logged));
    put_text(out, numbers::cursor, to_text(event.after));
    return frame(as_, out);
  }

 private:
  void put_any(std::string& out, const edge::told_event& event) const {
    put_message(out, 1, [&] {
      put_text(out, 1,
               "type.googleapis.com/" + described_->event_messages.at(event.of.find_event(event.logged.ordinal)));
      put_message(out, 2, [&] { static_cast<void>(put_member(out, event.of.event_root(), event.logged.payload)); });
    });
    put_envelope(out, event.of, event.logged);
  }

  const form as_;
  const described_services* const described_;
};

std::string position(const runtime::log_cursor& at) {
  std::string message;
  put_text(message, numbers::cursor, to_text(at));
  return message;
}

class item_listener final : public http::stream_listener {
 public:
  item_listener(const outflow& out, edge::caller who, const edge::event_format& format)
      : stream_listener(out.to, std::move(who)), out_(out), format_(format) {}

  const edge::event_format& format() const override { return format_; }
  void still_at(const runtime::log_cursor& at) override { offer(frame(out_.as, position(at))); }
  void end(const error& why) override { out_.finish(status::of(why)); }

 private:
  const outflow out_;
  const edge::event_format& format_;
};

}  // namespace

result<void> put_event(std::string& out, const schema::aggregate_contract& of, const runtime::logged_event& event) {
  if (!of.find_event(event.ordinal)) return failure(schema::unknown_member("Event"));
  BV_TRY(put_struct(out, of.event_root(), event.payload));
  put_envelope(out, of, event);
  return {};
}

event_streams::event_streams(edge::door& in, const described_services& described) : door_(in) {
  for (const auto* names : std::initializer_list<const described_services*>{nullptr, &described})
    for (const auto as : {form::native, form::web_text}) formats_.push_back(std::make_unique<item_format>(as, names));
}

event_streams::~event_streams() = default;

result<void> event_streams::serve(const schema::aggregate_contract* of, const call& it,
                                  std::string_view message) const {
  BV_ASSIGN(const auto said, entries::of(message));
  const auto& who = it.answer.who();
  const auto whose = said.text(1).value_or("");
  BV_ASSIGN(auto filter,
            of ? http::events_meant(*of, who, whose, said.texts(2))
               : edge::event_filter::parse(join(said.texts(2), ","), whose, door_.contracts(), who.tenant()));
  BV_ASSIGN(const auto after, said.text(3) ? door_.cursor(*said.text(3), "after") : ends_of(door_.log().events));
  const auto* const format = formats_[(of ? 0 : 2) + (it.as == form::web_text ? 1 : 0)].get();
  door_.clear(who, std::move(filter), [this, it, after, format](const result<edge::clearance>& cleared) {
    if (!cleared) return it.fail(cleared.error());
    it.stream([this, who = it.answer.who(), after, format, cleared](const call::opener& open,
                                                                    http::response&) -> result<void> {
      // The stream has to be there first: whether there is room for it, the hub can't be told afterwards.
      const auto changed = std::make_shared<std::function<void()>>();
      BV_ASSIGN(const auto out, open(
                                    [changed] {
                                      if (*changed) (*changed)();
                                    },
                                    {}));
      out.send(position(after));
      const auto heard = door_.listen(*cleared, after, [&](std::function<void()> of_hub) {
        *changed = std::move(of_hub);
        return std::make_unique<item_listener>(out, who, *format);
      });
      if (!heard) out.finish(status::of(heard.error()));
      return {};
    });
  });
  return {};
}

}  // namespace bv::grpc
