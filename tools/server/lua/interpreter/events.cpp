// Events for scripts: streams of them, and changes of one entity that is waited for.
#include <new>

#include "base/schema/json/envelope.hpp"
#include "base/schema/json/json.hpp"
#include "protocols/rpc/named.hpp"
#include "tools/server/lua/interpreter/actor_value.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/event_stream.hpp"
#include "tools/server/lua/interpreter/event_value.hpp"
#include "tools/server/lua/interpreter/library.hpp"
#include "tools/server/lua/interpreter/sandbox/errors.hpp"
#include "tools/server/lua/interpreter/sandbox/functions.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/values/values.hpp"

namespace bv::repl {
namespace {

const char* const stream_metatable = "events";
const char* const event_metatable = "event";
constexpr std::chrono::hours for_ever{24 * 365};

/// An event is printed as the envelope that every channel carries.
int event_as_envelope(lua_State* in) {
  lua_createtable(in, 0, 5);
  for (const auto& [name, in_envelope] : {std::pair{"id", "eventId"},
                                          {"type", "eventType"},
                                          {"at", "occurredAt"},
                                          {"actor", "partitionKey"},
                                          {"payload", "payload"}}) {
    lua_getfield(in, 1, name);
    lua_setfield(in, -2, in_envelope);
  }
  return 1;
}

struct stream_value {
  std::shared_ptr<event_stream> from;
  duration patience;
};

/// open_stream(pattern or actor, patience)
int open_stream(lua_State* in) {
  auto& around = environment::of(in);
  const auto patience = lua_isnoneornil(in, 2) ? duration(for_ever) : span_argument(in, 2);
  std::vector<runtime::event_interest> wanted;
  std::string only;
  if (const auto* one = actor_at(in, 1)) {
    wanted.push_back({one->of->name(), {}});
    only = one->key_text();
  } else if (!lua_isnoneornil(in, 1)) {
    auto found = rpc::find_events(around.node, {text_argument(in, 1)});
    if (!found) raise(in, found.error());
    wanted = *std::move(found);
  }
  void* block = lua_newuserdatauv(in, sizeof(stream_value), 0);
  new (block) stream_value{std::make_shared<event_stream>(around.node, around.work, std::move(wanted), std::move(only)),
                           patience};
  luaL_setmetatable(in, stream_metatable);
  return 1;
}

stream_value& stream_argument(lua_State* in) {
  return *static_cast<stream_value*>(luaL_checkudata(in, 1, stream_metatable));
}

int begin_stream(lua_State* in) { return environment::of(in).work.wait(in, stream_argument(in).from->start()); }

/// The stream called: the next event, or nil if none comes in time.
int next_event(lua_State* in) {
  auto& around = environment::of(in);
  auto& self = stream_argument(in);
  const auto push = [&around](lua_State* to, const runtime::logged_event* next) {
    if (!next) {
      lua_pushnil(to);
      return 1;
    }
    around.remember(next->entity);
    push_event(to, *next, around.find_aggregate(next->entity.type()));
    return 1;
  };
  return around.work.wait(in, self.from->next(around.work.deadline(self.patience), push));
}

int close_stream(lua_State* in) {
  stream_argument(in).~stream_value();
  return 0;
}

/// follow_changes(actor): of what happens to it from now on changed() will know.
int follow_changes(lua_State* in) {
  auto& around = environment::of(in);
  const auto* one = actor_at(in, 1);
  if (!one)
    raise_invalid(in, "wrong_type",
                  "await needs an actor, as in await(order(id), function(o) return o.status == \"paid\" end)");
  return around.work.wait(in, around.changes->follow(one->key()));
}

/// changed(actor, version, seconds): waits until it is beyond that version, and no longer than that.
int changed(lua_State* in) {
  auto& around = environment::of(in);
  // A caller's remaining time can be a rounding error, and a wait of 0 would never advance simulated time.
  const auto until = around.work.deadline(std::max<duration>(span_argument(in, 3), std::chrono::microseconds{1}));
  return around.work.wait(
      in, around.changes->beyond(actor_at(in, 1)->key(), static_cast<std::uint64_t>(lua_tointeger(in, 2)), until));
}

int rest(lua_State* in) {
  auto& around = environment::of(in);
  const auto span = span_argument(in, 1);
  if (span > around.work.time_left())
    raise_invalid(in, "number_out_of_range", "the wait is too long; simulated time ends with the year 2249");
  const auto rested = std::make_shared<awaited>();
  around.work.at_latest(rested, around.work.deadline(span), [](lua_State*) { return 0; });
  return around.work.wait(in, rested);
}

/// together(function, count)
int together(lua_State* in) {
  luaL_checktype(in, 1, LUA_TFUNCTION);
  return environment::of(in).work.together(in, 1, static_cast<int>(luaL_checkinteger(in, 2)));
}

}  // namespace

void push_event(lua_State* in, const runtime::logged_event& what, const schema::aggregate_contract* of) {
  const auto* type = of ? of->find_event(what.ordinal) : nullptr;
  luaL_checkstack(in, 4, nullptr);
  lua_createtable(in, 0, 8);
  const auto set_text = [in](const char* name, std::string_view text) {
    push_text(in, text);
    lua_setfield(in, -2, name);
  };
  set_text("id", schema::event_id(what.shard.value, what.offset.value, what.epoch));
  set_text("name", type ? type->name : "unknown");
  set_text("type", type ? type->type : "unknown");
  set_text("principal", what.principal);
  lua_pushinteger(in, static_cast<lua_Integer>(what.version));
  lua_setfield(in, -2, "version");
  push_instant(in, what.at);
  lua_setfield(in, -2, "at");
  if (type) {
    push_actor(in, *of, what.entity);
    lua_setfield(in, -2, "actor");
    std::string payload;
    if (const auto sound = schema::append_member_json(payload, of->event_root(), what.ordinal, what.payload); !sound)
      raise(in, sound.error());
    push_json_text(in, payload, type->payload);
    lua_setfield(in, -2, "payload");
  }
  luaL_setmetatable(in, event_metatable);
}

void open_events(lua_State* in) {
  open_metatable(in, event_metatable, {{"__printed", event_as_envelope}});
  open_metatable(in, stream_metatable, {{"__call", next_event}, {"__gc", close_stream}});
  set_functions(in, {{"open_stream", open_stream},
                     {"begin_stream", begin_stream},
                     {"next_event", next_event},
                     {"follow_changes", follow_changes},
                     {"changed", changed},
                     {"sleep", rest},
                     {"together", together}});
}

}  // namespace bv::repl
