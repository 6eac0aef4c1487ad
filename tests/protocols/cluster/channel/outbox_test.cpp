#include "protocols/cluster/channel/outbox.hpp"

#include <doctest/doctest.h>

#include "protocols/cluster/link_directory.hpp"

namespace cluster_tests {

using namespace bv;
using namespace bv::cluster;

using runtime::interconnect;

TEST_CASE("outbox: frames leave in order, in batches that are closed at their aim") {
  outbox box(1 << 20, 1000);
  const std::vector<bytes> small{"one", "", "three"};
  for (const auto& one : small) CHECK(box.put(one) != outbox::answer::refused);
  CHECK(box.take() == small);
  for (int i = 0; i < 10; ++i) box.put(bytes(10'000, 'x'));
  CHECK(box.take().size() == 7);
  CHECK(box.take().size() == 3);
  CHECK(box.empty());
}

TEST_CASE("outbox: the io thread is woken once, and again after it found nothing") {
  outbox box(100, 100);
  CHECK(box.put("a") == outbox::answer::wake);
  CHECK(box.put("b") == outbox::answer::queued);
  CHECK(box.take().size() == 2);
  CHECK(box.put("c") == outbox::answer::queued);
  CHECK(box.take().size() == 1);
  CHECK(box.take().empty());
  CHECK(box.put("d") == outbox::answer::wake);
}

TEST_CASE("outbox: beyond a bound it refuses until frames are taken") {
  outbox by_bytes(10, 100);
  CHECK(by_bytes.put("123456") != outbox::answer::refused);
  CHECK(by_bytes.put("78901") == outbox::answer::refused);
  CHECK(by_bytes.put("7890") != outbox::answer::refused);
  CHECK(by_bytes.put("x") == outbox::answer::refused);
  by_bytes.take();
  CHECK(by_bytes.put("0123456789") != outbox::answer::refused);

  outbox by_frames(100, 2);
  by_frames.put("");
  by_frames.put("");
  CHECK(by_frames.put("") == outbox::answer::refused);
}

TEST_CASE("outbox: nothing is taken while the window is full, and no more is released than was taken") {
  outbox box(4 * interconnect::window_bytes, 10);
  box.put(bytes(interconnect::window_bytes - interconnect::frame_overhead_bytes, 'x'));
  box.put("next");
  CHECK(box.take().size() == 1);
  CHECK(box.take().empty());
  CHECK_FALSE(box.empty());
  CHECK_FALSE(box.release(interconnect::window_bytes + 1));
  CHECK(box.release(1));
  CHECK(box.take() == std::vector<bytes>{"next"});
}

TEST_CASE("outbox: ephemeral frames are refused while there is a backlog, queued or under way") {
  outbox box(4 * interconnect::window_bytes, 10);
  CHECK(box.put("typing", frame_priority::ephemeral) != outbox::answer::refused);
  box.put(bytes(interconnect::backlog_bytes, 'x'));
  CHECK(box.put("typing", frame_priority::ephemeral) == outbox::answer::refused);
  box.take();
  CHECK(box.put("typing", frame_priority::ephemeral) == outbox::answer::refused);
  CHECK(box.put("command") != outbox::answer::refused);
  box.release(interconnect::backlog_bytes);
  CHECK(box.put("typing", frame_priority::ephemeral) != outbox::answer::refused);
}

TEST_CASE("outbox: a closed one takes nothing in") {
  outbox box(100, 100);
  box.close();
  CHECK(box.put("a") == outbox::answer::refused);
}

TEST_CASE("directory: frames go to the box of their node; wake is called when it is needed") {
  link_directory directory;
  const auto box = std::make_shared<outbox>(100, 2);
  int woken = 0;
  directory.add(runtime::node_id(5), {box, [&] { ++woken; }, "caf"});
  CHECK(directory.has(runtime::node_id(5)));
  CHECK_FALSE(directory.send(runtime::node_id(6), "a"));
  CHECK(directory.send(runtime::node_id(5), "a"));
  CHECK(directory.send(runtime::node_id(5), "b"));
  CHECK_FALSE(directory.send(runtime::node_id(5), "c"));
  CHECK(woken == 1);
  const outbox earlier(100, 2);
  CHECK_FALSE(directory.remove(runtime::node_id(5), &earlier));
  CHECK(directory.remove(runtime::node_id(5), box.get()));
  CHECK_FALSE(directory.has(runtime::node_id(5)));
  CHECK_FALSE(directory.send(runtime::node_id(5), "d"));
  CHECK(box->put("e") == outbox::answer::refused);
}

TEST_CASE("directory: a frame beyond the bound of frames is refused, one as large is not") {
  link_directory directory;
  const auto most = runtime::interconnect::frame_bytes_max;
  directory.add(runtime::node_id(5), {std::make_shared<outbox>(4 * most, 9), [] {}, "caf"});
  CHECK_FALSE(directory.send(runtime::node_id(5), bytes(most + 1, 'x')));
  CHECK(directory.send(runtime::node_id(5), bytes(most, 'x')));
}

}  // namespace cluster_tests
