/* See texts.h. */
#include "real-backend/testbed/texts.h"

static const unsigned char node_init[] = {
#embed "texts/node-init"
};

static const unsigned char witness_init[] = {
#embed "texts/witness-init"
};

static const unsigned char node_power[] = {
#embed "texts/node-power"
};

static const unsigned char node_systemctl[] = {
#embed "texts/node-systemctl"
};

static const unsigned char node_kexec[] = {
#embed "texts/node-kexec"
};

static const unsigned char node_untidy[] = {
#embed "texts/node-untidy"
};

static const unsigned char node_patroni[] = {
#embed "texts/node-patroni"
};

static const unsigned char node_units[] = {
#embed "texts/node-units"
};

static const unsigned char service_agent[] = {
#embed "texts/service-agent"
};

static const unsigned char fence_testbed[] = {
#embed "texts/fence_testbed"
};

const struct tb_text tb_texts[] = {
    {"usr/sbin/tb-init", node_init, sizeof node_init},
    {"usr/sbin/tb-witness", witness_init, sizeof witness_init},
    {"usr/sbin/reboot", node_power, sizeof node_power},
    {"usr/bin/systemctl", node_systemctl, sizeof node_systemctl},
    {"usr/sbin/kexec", node_kexec, sizeof node_kexec},
    {"usr/sbin/tb-untidy", node_untidy, sizeof node_untidy},
    {"usr/sbin/tb-patroni", node_patroni, sizeof node_patroni},
    {"usr/sbin/tb-units", node_units, sizeof node_units},
    {"usr/lib/ocf/resource.d/testbed/service", service_agent, sizeof service_agent},
    {"usr/sbin/fence_testbed", fence_testbed, sizeof fence_testbed},
    {"usr/sbin/fence_testbed_board", fence_testbed, sizeof fence_testbed},
    {"usr/sbin/fence_testbed_strip", fence_testbed, sizeof fence_testbed},
};
const size_t tb_texts_count = sizeof tb_texts / sizeof *tb_texts;
