// A chat session: join a room, post and receive messages over a WebSocket, and leave.
import exec from "k6/execution";
import { Counter, Trend } from "k6/metrics";
import ws from "k6/ws";
import { TIMEOUT_MS, asStaff, record, request, settings, think, thinkTimeMs, userHeaders } from "./client.js";

const POSTS_PER_SESSION = 5;
const USERS_PER_ROOM = 10;
const ROOMS_MAX = 500; // their owner can be a member of 1,000
const NORMAL_CLOSURE = 1000;

const deliveryDuration = new Trend("delivery_duration", true);
const messagesDelivered = new Counter("messages_delivered");

export function roomPath(room) {
  return `/api/bv/chat/rooms/${room}`;
}

export function createRooms(count = Math.min(Math.ceil(settings.users / USERS_PER_ROOM), ROOMS_MAX), isPublic = true) {
  return Array.from({ length: count }, (_, index) => {
    const room = `load-${settings.runId}-${isPublic ? "public" : "private"}-${index}`;
    asStaff("PUT", roomPath(room), { name: `Load test ${index}`, isPublic });
    return room;
  });
}

export function closeRooms(rooms) {
  for (const room of rooms) {
    asStaff("POST", `${roomPath(room)}/close`);
    asStaff("DELETE", `${roomPath(room)}/membership`);
  }
}

/** Sends one request at a time. A post is complete when both its result and its event have arrived. */
class Session {
  constructor(room) {
    this.entity = `bv_room/${room}`;
    this.step = { name: "connect", startMs: Date.now(), awaited: new Set(["welcome"]) };
    this.postCount = 0;
    this.finished = false;
    this.cause = "";
  }

  attach(socket) {
    this.socket = socket;
    socket.on("message", (text) => this.receive(JSON.parse(text)));
    this.limitTime(this.step);
  }

  limitTime(step) {
    this.socket.setTimeout(() => this.step === step && this.fail("timeout"), TIMEOUT_MS);
  }

  fail(cause) {
    this.cause = this.cause || cause;
    this.socket.close(NORMAL_CLOSURE);
  }

  start(name, message, awaited) {
    this.step = { name, startMs: Date.now(), awaited: new Set(awaited) };
    this.limitTime(this.step);
    this.socket.send(JSON.stringify({ ...message, entity: this.entity }));
  }

  post() {
    // The ID starts with the time, from which each recipient calculates the duration of the delivery.
    const messageId = `${Date.now()}-${exec.vu.idInTest}-${++this.postCount}`;
    const command = { post: { messageId, text: `Message ${this.postCount} of a load test` } };
    this.start("post message", { type: "command", id: messageId, command }, ["result", messageId]);
  }

  receive(message) {
    if (this.cause || this.finished) return;
    if (message.type === "error") return this.fail(`${message.problem.status} ${message.problem.code}`);
    if (message.type !== "event") return this.advance(message.type);
    if (message.event.eventType !== "chat.bv_room.posted.v1") return;
    const { messageId } = message.event.payload;
    deliveryDuration.add(Date.now() - parseInt(messageId, 10), { name: "deliver message" });
    messagesDelivered.add(1);
    this.advance(messageId);
  }

  advance(arrival) {
    const { step } = this;
    if (!step?.awaited.delete(arrival) || step.awaited.size > 0) return;
    this.step = undefined;
    record(step.name, Date.now() - step.startMs);
    if (step.name === "connect") {
      this.start("subscribe", { type: "subscribe", id: "room" }, ["subscribed"]);
    } else if (this.postCount < POSTS_PER_SESSION) {
      this.socket.setTimeout(() => this.post(), thinkTimeMs());
    } else {
      this.finished = true;
      this.socket.close(NORMAL_CLOSURE);
    }
  }
}

export function chatSession(rooms) {
  const room = rooms[exec.vu.idInTest % rooms.length];
  think();
  request("join room", "PUT", `${roomPath(room)}/membership`);
  const session = new Session(room);
  const headers = { ...userHeaders(), "Sec-WebSocket-Protocol": "bv.v1" };
  const { status } = ws.connect(`${settings.url.replace(/^http/, "ws")}/api/ws`, { headers }, (socket) => session.attach(socket));
  if (!session.finished) {
    const { name, startMs } = session.step ?? { name: "post message", startMs: Date.now() };
    record(name, Date.now() - startMs, session.cause || (status === 101 ? "connection closed" : String(status || "no response")));
  }
  request("leave room", "DELETE", `${roomPath(room)}/membership`);
}
