# zksim installed on Debian, with the compiler that protocols of your own and the labs need.
#   docker build -f .devcontainer/Dockerfile -t zksim .
#   docker run --rm -it -v "$PWD:/work" zksim zksim demo
FROM debian:13
ENV LANG=C.UTF-8
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates git make gcc libc6-dev
COPY . /usr/src/zksim
RUN make -C /usr/src/zksim install && rm -rf /usr/src/zksim /var/lib/apt/lists/*
WORKDIR /work
CMD ["bash"]
