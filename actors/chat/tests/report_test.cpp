// covers: actors/chat/views/reports.cpp
#include "actors/chat/tests/chat_world.hpp"

namespace bv::chat::testing {
namespace {

std::vector<queries::bv_chat_open_report> open_reports(const chat_world& world) {
  return world.ask<queries::bv_chat_reports_page>(queries::list_bv_chat_reports{}, "sam").items;
}

TEST_CASE("reports: the message stays as it was reported until staff close the report") {
  chat_world world;
  for (const auto* user_id : {"ada", "bob"}) world.send_own(user_id, user::set_name{user_id});
  world.must("ada", room::create{"Secret"});
  world.must("ada", room::add_member{"bob"});
  world.must("ada", room::post{"m1", "threat", "", {}, room::picture_upload{png_base64, {"alt"}}});
  REQUIRE(world.send_report("bob", "r1", report::submit{"tea", "m1", report::chat_report_reason::illegal}) == "ok");
  world.must("ada", room::edit{"m1", "greeting"});
  CHECK(open_reports(world).at(0).edited);
  world.must("ada", room::delete_message{"m1"});
  const auto item = open_reports(world).at(0);
  CHECK(item.text == "threat");
  CHECK(item.author == "ada");
  CHECK(item.deleted);
  CHECK(item.room_name == "");
  CHECK(world.reported_picture("r1").value().media_type == "image/png");
  CHECK_FALSE(world.pictures.ask<queries::bv_chat_picture>(queries::get_bv_chat_picture{"tea", "m1"}).has_value());
  CHECK(world.pictures.contents().find<stored::picture_row>(keys::picture("tea", "m1")).value().value().content == "");

  CHECK(world.send_report("sam", "r2", report::close{}) == "report_unknown");
  CHECK(world.send_report("sam", "r1", report::close{}) == "ok");
  CHECK(open_reports(world).empty());
  CHECK(world.reported_picture("r1").error().code == "picture_unknown");
}

TEST_CASE("reports: a message is not reported without its picture") {
  chat_world world;
  world.open_room();
  world.must("ada", room::post{"m1", "threat", "", {}, room::picture_upload{png_base64, {"alt"}}});
  world.pictures = memory_view(make_pictures_view());
  CHECK(world.send_report("bob", "r1", report::submit{"tea", "m1"}) == "message_unknown");
}

TEST_CASE("reports: only a reader of the room can report, once for each message and 50 at a time") {
  chat_world world;
  world.open_room();
  world.post_many(51);
  world.must("ada", room::create{"Secret"}, "secret");
  world.must("ada", room::post{"m1", "text"}, "secret");
  CHECK(world.send_report("eve", "r0", report::submit{"secret", "m1"}) == "message_unknown");
  for (int number = 1; number <= 50; ++number) {
    const auto suffix = std::to_string(number);
    REQUIRE(world.send_report("eve", "r" + suffix, report::submit{"tea", "m" + suffix}) == "ok");
  }
  CHECK(world.send_report("eve", "r0", report::submit{"tea", "m1"}) == "already_reported");
  CHECK(world.send_report("eve", "r0", report::submit{"tea", "m51"}) == "too_many_reports");
  CHECK(world.send_report("bob", "r1", report::submit{"tea", "m51"}) == "report_exists");
  CHECK(open_reports(world).at(1).id == "r2");
  CHECK(open_reports(world).at(1).room_name == "Tea");
  world.send_report("sam", "r1", report::close{});
  CHECK(world.send_report("eve", "r0", report::submit{"tea", "m51"}) == "ok");
}

}  // namespace
}  // namespace bv::chat::testing
