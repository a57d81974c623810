"""Runs the scenario of queues.rs on the RabbitMQ at the given port, and prints results as JSON."""

import json
import sys

import pika

connection = pika.BlockingConnection(pika.ConnectionParameters("127.0.0.1", int(sys.argv[1])))


def open_channel():
    channel = connection.channel()
    channel.confirm_delivery()
    return channel


def reply_code(action):
    """Returns the code with which the broker closes the channel after `action`, or 200."""
    channel = open_channel()
    try:
        action(channel)
        channel.queue_declare("q", passive=True)
        return 200
    except pika.exceptions.ChannelClosedByBroker as error:
        return error.reply_code


def ack_twice(channel):
    tag = channel.basic_get("q")[0].delivery_tag
    channel.basic_ack(tag)
    channel.basic_ack(tag)


first, second = open_channel(), open_channel()
for number in range(5):
    first.queue_declare("q", durable=True)
    first.basic_publish("", "q", bytes([number]))
held = [first.basic_get("q") for _ in range(3)]
first.basic_ack(held[1][0].delivery_tag)
first.close()
while second.queue_declare("q", passive=True).method.message_count < 4:
    connection.sleep(0.05)
held += [second.basic_get("q") for _ in range(3)]
print(json.dumps({
    "order": [body[0] for _, _, body in held],
    "unknown exchange": reply_code(lambda channel: channel.basic_publish("none", "q", b"")),
    "consume undeclared": reply_code(lambda channel: channel.basic_consume("none", print)),
    "publish undeclared": reply_code(lambda channel: channel.basic_publish("", "none", b"")),
    "kept": second.queue_declare("none", durable=True).method.message_count,
    "double ack": reply_code(ack_twice),
}))
connection.close()
