# Three members of printq and a test printer on one host, for trials and for the tests of a program: see docs/operating/containers.md.
# The file .env beside it sets PRINTQ_VERSION, the image's tag, and PRINTQ_SECRET, from "printq secret".
name: printq

x-member: &member
  image: &image printq:${PRINTQ_VERSION:?set it to the tag of the image}
  pull_policy: never # the image comes from "docker load", not from a registry
  restart: unless-stopped
  stop_grace_period: 45s # to finish the page in the printer, and to hand over
  ulimits: {core: 0} # a core dump would contain documents and keys
  networks:
    default:
      aliases: [printq] # one name for all members
  environment:
    PRINTQ_SECRET: ${PRINTQ_SECRET:?set it to the output of printq secret}
    PRINTQ_CLUSTER: 1=printq-1:8632,2=printq-2:8632,3=printq-3:8632
    PRINTQ_HTTP: ":8631"
    PRINTQ_PEER: ":8632"
    PRINTQ_HOST: printq localhost # the names by which clients call a member, beside its own

services:
  printq-1:
    <<: *member
    command: serve --id 1 --advertise-http printq-1:8631 --advertise-peer printq-1:8632
    ports: ["127.0.0.1:8631:8631"]
    volumes: ["data-1:/var/lib/printq"]
  printq-2:
    <<: *member
    command: serve --id 2 --advertise-http printq-2:8631 --advertise-peer printq-2:8632
    ports: ["127.0.0.1:8632:8631"]
    volumes: ["data-2:/var/lib/printq"]
  printq-3:
    <<: *member
    command: serve --id 3 --advertise-http printq-3:8631 --advertise-peer printq-3:8632
    ports: ["127.0.0.1:8633:8631"]
    volumes: ["data-3:/var/lib/printq"]
  printer: # an emulated label printer
    image: *image
    pull_policy: never
    restart: unless-stopped
    hostname: printer
    entrypoint: testprinter
    command: -host printer -out /tmp/paper
    ports: ["127.0.0.1:8640:8640"] # for causing faults

volumes:
  data-1:
  data-2:
  data-3:
