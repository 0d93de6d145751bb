services:
  one:
    image: zookeeper:3.9
    env_file: one.env
  other:
    image: bitnami/zookeeper:3.8
    environment:
      ZOO_SERVER_ID: 1
      ZOO_TICK_TIME: 700
      ALLOW_ANONYMOUS_LOGIN: "yes"
