<cib validate-with="pacemaker-3.9" epoch="39" num_updates="0" admin_epoch="0" crm_feature_set="3.16.1" cib-last-written="Fri Dec 25 23:18:39 2026" update-origin="node1" update-client="cibadmin" update-user="root" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="three"/>
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-startup-fencing" name="startup-fencing" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-deadtime" name="dc-deadtime" value="2s"/>
        <nvpair id="cib-bootstrap-options-have-watchdog" name="have-watchdog" value="false"/>
        <nvpair id="cib-bootstrap-options-dc-version" name="dc-version" value="2.1.5-a3f44794f94"/>
        <nvpair id="cib-bootstrap-options-cluster-infrastructure" name="cluster-infrastructure" value="corosync"/>
      </cluster_property_set>
      <cluster_property_set id="caucus-lock">
        <nvpair id="caucus-lock-value" name="caucus-lock" value="00000000000000000000000000000000:0000000000000002:Free:176c86944c2f4dd6be2cafd0c9533c51:1798240719826"/>
        <nvpair id="caucus-lock-progress" name="caucus-progress" value="Q0FVUAEABgDWTS9MlIZsF1E8U8nQryy+wWBUrUsxTKged32vogEAAAMAAAAAAAAAAAEAAG1NfdcAAAAAAAAAAAAAAAAAAAAApEy1Jw5yFpD/////////f/////////9/AAAAAAAAAAACAAEAAAEAAAwAAQAAAAAA2kvGCZNaQ38Ef32vogEAAP////////9/AAgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAi0x+d9H+85//////////f/////////9/AAAAAAAAAAA="/>
        <nvpair id="caucus-lock-holder" name="caucus-holder" value=""/>
      </cluster_property_set>
    </crm_config>
    <rsc_defaults>
      <meta_attributes id="build-resource-defaults">
        <nvpair id="build-resource-defaults-resource-stickiness" name="resource-stickiness" value="2"/>
      </meta_attributes>
    </rsc_defaults>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-site" name="site" value="site1"/>
          <nvpair id="nodes-1-standby" name="standby" value="off"/>
          <nvpair id="nodes-1-caucus-by" name="caucus-by" value=""/>
          <nvpair id="nodes-1-caucus-away" name="caucus-away" value=""/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-site" name="site" value="site1"/>
          <nvpair id="nodes-2-standby" name="standby" value="off"/>
          <nvpair id="nodes-2-caucus-by" name="caucus-by" value=""/>
          <nvpair id="nodes-2-caucus-away" name="caucus-away" value=""/>
        </instance_attributes>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-site" name="site" value="site1"/>
          <nvpair id="nodes-3-standby" name="standby" value="off"/>
          <nvpair id="nodes-3-caucus-by" name="caucus-by" value=""/>
          <nvpair id="nodes-3-caucus-away" name="caucus-away" value=""/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="fence" class="stonith" type="fence_testbed">
        <instance_attributes id="fence-ia">
          <nvpair id="fence-pcmk_host_list" name="pcmk_host_list" value="node1 node2 node3"/>
          <nvpair id="fence-pcmk_delay_base" name="pcmk_delay_base" value="5s"/>
        </instance_attributes>
        <operations>
          <op id="fence-monitor-60s" name="monitor" interval="60s" timeout="20s"/>
        </operations>
      </primitive>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="web-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
          <op id="web-start" name="start" interval="0s" timeout="20s"/>
          <op id="web-stop" name="stop" interval="0s" timeout="20s"/>
        </operations>
      </primitive>
      <primitive id="ip" class="ocf" provider="heartbeat" type="IPaddr2">
        <instance_attributes id="ip-ia">
          <nvpair id="ip-ip" name="ip" value="10.77.0.100"/>
          <nvpair id="ip-cidr_netmask" name="cidr_netmask" value="24"/>
          <nvpair id="ip-nic" name="nic" value="eth0"/>
        </instance_attributes>
        <operations>
          <op id="ip-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
        </operations>
      </primitive>
      <clone id="everywhere">
        <primitive id="everywhere-one" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="everywhere-one-monitor-10s" name="monitor" interval="10s" timeout="20s"/>
            <op id="everywhere-one-start" name="start" interval="0s" timeout="20s"/>
            <op id="everywhere-one-stop" name="stop" interval="0s" timeout="20s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="caucus-role" class="ocf" provider="caucus" type="update">
        <meta_attributes id="caucus-role-meta_attributes">
          <nvpair id="caucus-role-meta_attributes-resource-stickiness" name="resource-stickiness" value="100000"/>
          <nvpair id="caucus-role-meta_attributes-migration-threshold" name="migration-threshold" value="3"/>
          <nvpair id="caucus-role-meta_attributes-failure-timeout" name="failure-timeout" value="10min"/>
          <nvpair id="caucus-role-meta_attributes-caucus-options" name="caucus-options" value="ewogICJjYXVfcGx1Z2luX25hbWUiOiBbImV4ZWMiXSwKICAiY2F1X3BsdWdpbl9hcmd1bWVudHMiOiBbeyJJZCI6ICJmaXJtd2FyZSIsICJDb21tYW5kIjogIi9iaW4vdHJ1ZSJ9XSwKICAic29hayI6ICIybTMwcyIsCiAgIndpbmRvdyI6IFsiMjAyNi0xMi0yNSAyMzoxNS0yMzoyOSBVVEMiLCAiU2F0IDIyOjAwLTIzOjAwIFVUQyJdLAogICJ0dXJuX3RpbWUiOiAiMTFtIgp9Cg=="/>
          <nvpair id="caucus-role-meta_attributes-caucus-schedule" name="caucus-schedule" value="3rd Sat 22:00 UTC"/>
          <nvpair id="caucus-role-meta_attributes-caucus-since" name="caucus-since" value="1798240542"/>
          <nvpair id="caucus-role-meta_attributes-caucus-due" name="caucus-due" value="1798240552"/>
          <nvpair id="caucus-role-meta_attributes-caucus-begun" name="caucus-begun" value="1798240552"/>
        </meta_attributes>
        <operations>
          <op id="caucus-role-start" name="start" interval="0s" timeout="60s" on-fail="restart"/>
          <op id="caucus-role-stop" name="stop" interval="0s" timeout="60s" on-fail="block"/>
          <op id="caucus-role-monitor" name="monitor" interval="30s" timeout="60s" on-fail="restart"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="ip-home" rsc="ip" node="node1" score="1"/>
      <rsc_location id="web-home" rsc="web" node="node1" score="1"/>
      <rsc_location id="caucus-role-members" rsc="caucus-role">
        <rule id="caucus-role-members-rule" score="1">
          <expression id="caucus-role-members-kind" attribute="#kind" operation="eq" value="cluster"/>
        </rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-2-caucus-state" name="caucus-state" value="Succeeded"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="6:0:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:7;6:0:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node2" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1798240519" exec-time="26" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;11:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node2" call-id="30" rc-code="0" op-status="0" interval="0" last-rc-change="1798240540" exec-time="257" queue-time="0" op-digest="61a1eb29a55ead41d735fc69d47b84a0"/>
            <lrm_rsc_op id="ip_monitor_10000" operation_key="ip_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="15:16:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;15:16:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node2" call-id="28" rc-code="0" op-status="0" interval="10000" last-rc-change="1798240537" exec-time="287" queue-time="0" op-digest="ea78e2ea0cabc70eef9bd10341440f38"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_testbed" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:25:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;8:25:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node2" call-id="36" rc-code="0" op-status="0" interval="0" last-rc-change="1798240567" exec-time="1" queue-time="0" op-digest="6e55ef832eaa526f05721a0f621bdf47"/>
            <lrm_rsc_op id="fence_monitor_60000" operation_key="fence_monitor_60000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:16:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;9:16:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node2" call-id="26" rc-code="0" op-status="0" interval="60000" last-rc-change="1798240536" exec-time="178" queue-time="0" op-digest="c8b6c3301ba76bef63240288e7016f6e"/>
          </lrm_resource>
          <lrm_resource id="everywhere-one" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="everywhere-one_last_0" operation_key="everywhere-one_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="17:26:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;17:26:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node2" call-id="39" rc-code="0" op-status="0" interval="0" last-rc-change="1798240570" exec-time="30" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="everywhere-one_monitor_10000" operation_key="everywhere-one_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:26:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;18:26:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node2" call-id="40" rc-code="0" op-status="0" interval="10000" last-rc-change="1798240570" exec-time="21" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="caucus-role" type="update" class="ocf" provider="caucus">
            <lrm_rsc_op id="caucus-role_last_0" operation_key="caucus-role_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:22:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:7;8:22:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node2" call-id="34" rc-code="7" op-status="0" interval="0" last-rc-change="1798240547" exec-time="9" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-1-caucus-state" name="caucus-state" value="Waiting"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;9:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="37" rc-code="0" op-status="0" interval="0" last-rc-change="1798240540" exec-time="89" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_10000" operation_key="web_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;10:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="39" rc-code="0" op-status="0" interval="10000" last-rc-change="1798240541" exec-time="66" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_testbed" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:25:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;9:25:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="45" rc-code="0" op-status="0" interval="0" last-rc-change="1798240567" exec-time="42" queue-time="0" op-digest="6e55ef832eaa526f05721a0f621bdf47"/>
            <lrm_rsc_op id="fence_monitor_60000" operation_key="fence_monitor_60000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="10:25:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;10:25:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="46" rc-code="0" op-status="0" interval="60000" last-rc-change="1798240567" exec-time="64" queue-time="0" op-digest="c8b6c3301ba76bef63240288e7016f6e"/>
          </lrm_resource>
          <lrm_resource id="ip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;12:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="38" rc-code="0" op-status="0" interval="0" last-rc-change="1798240541" exec-time="322" queue-time="0" op-digest="61a1eb29a55ead41d735fc69d47b84a0"/>
            <lrm_rsc_op id="ip_monitor_10000" operation_key="ip_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="13:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;13:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="40" rc-code="0" op-status="0" interval="10000" last-rc-change="1798240541" exec-time="200" queue-time="0" op-digest="ea78e2ea0cabc70eef9bd10341440f38"/>
          </lrm_resource>
          <lrm_resource id="everywhere-one" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="everywhere-one_last_0" operation_key="everywhere-one_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;18:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="35" rc-code="0" op-status="0" interval="0" last-rc-change="1798240540" exec-time="35" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="everywhere-one_monitor_10000" operation_key="everywhere-one_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="19:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;19:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="36" rc-code="0" op-status="0" interval="10000" last-rc-change="1798240540" exec-time="54" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="caucus-role" type="update" class="ocf" provider="caucus">
            <lrm_rsc_op id="caucus-role_last_0" operation_key="caucus-role_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="7:22:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:7;7:22:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node1" call-id="44" rc-code="7" op-status="0" interval="0" last-rc-change="1798240547" exec-time="7" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" crm-debug-origin="do_update_resource" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-.feature-set" name="#feature-set" value="3.16.1"/>
          <nvpair id="status-3-caucus-state" name="caucus-state" value="Waiting"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="web" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="web_last_0" operation_key="web_stop_0" operation="stop" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="8:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;8:19:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node3" call-id="28" rc-code="0" op-status="0" interval="0" last-rc-change="1798240540" exec-time="56" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="web_monitor_10000" operation_key="web_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="12:16:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;12:16:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node3" call-id="26" rc-code="0" op-status="0" interval="10000" last-rc-change="1798240536" exec-time="43" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="ip" type="IPaddr2" class="ocf" provider="heartbeat">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="11:0:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:7;11:0:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node3" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1798240519" exec-time="287" queue-time="0" op-digest="61a1eb29a55ead41d735fc69d47b84a0"/>
          </lrm_resource>
          <lrm_resource id="fence" type="fence_testbed" class="stonith">
            <lrm_rsc_op id="fence_last_0" operation_key="fence_monitor_0" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="9:0:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:7;9:0:7:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node3" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1798240519" exec-time="9" queue-time="0" op-digest="6e55ef832eaa526f05721a0f621bdf47"/>
          </lrm_resource>
          <lrm_resource id="everywhere-one" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="everywhere-one_last_0" operation_key="everywhere-one_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="16:13:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;16:13:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node3" call-id="23" rc-code="0" op-status="0" interval="0" last-rc-change="1798240534" exec-time="47" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-force-restart="  state  " op-restart-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" op-secure-params="  passwd  " op-secure-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="everywhere-one_monitor_10000" operation_key="everywhere-one_monitor_10000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="18:14:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;18:14:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node3" call-id="24" rc-code="0" op-status="0" interval="10000" last-rc-change="1798240534" exec-time="49" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" op-secure-params="  passwd  " op-secure-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="caucus-role" type="update" class="ocf" provider="caucus">
            <lrm_rsc_op id="caucus-role_last_0" operation_key="caucus-role_start_0" operation="start" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="26:22:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;26:22:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node3" call-id="33" rc-code="0" op-status="0" interval="0" last-rc-change="1798240547" exec-time="1017" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="caucus-role_monitor_30000" operation_key="caucus-role_monitor_30000" operation="monitor" crm-debug-origin="do_update_resource" crm_feature_set="3.16.1" transition-key="27:22:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" transition-magic="0:0;27:22:0:c05e0d5b-24a7-490e-a066-5b30b5e7a328" exit-reason="" on_node="node3" call-id="34" rc-code="0" op-status="0" interval="30000" last-rc-change="1798240548" exec-time="10" queue-time="0" op-digest="873ed4f07792aa8ff18f3254244675ea"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
