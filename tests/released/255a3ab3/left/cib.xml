<cib validate-with="none" crm_feature_set="3.10.0" admin_epoch="0" epoch="19" num_updates="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options-cluster_property_set">
        <nvpair id="options-cluster-name" name="cluster-name" value="paper"/>
      </cluster_property_set>
      <cluster_property_set id="caucus-lock">
        <nvpair id="caucus-lock-value" name="caucus-lock" value="00000000000000000000000000000000:0000000000000001:Free:1f724aa9ed3f457fb8ffbac8ae76168d:1798391618876"/>
        <nvpair id="caucus-lock-progress" name="caucus-progress" value="Q0FVUAEABlh/RT/tqUpyH40Wdq7Iuv+4DunNGbD1qQL5Rn64ogEAAAQAAAAAAAAAAAEAAUnEo1AAAAAAAAAAAAAAAAAAAAAArEGG6nRvUvf/////////f/////////9/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAArEGG6nRvUvf/////////f/////////9/AAAAAAAAAAACAAEAAAEAAAwAAQAAAAAArEGG6nRvUvc9Tn64ogEAAP////////9/3AcAAAAAAAAAAAAAAAAAAAAAAAAAAAAArEGG6nRvUvf/////////f/////////9/AAAAAAAAAAA="/>
        <nvpair id="caucus-lock-holder" name="caucus-holder" value=""/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-site" name="site" value="prod"/>
        </instance_attributes>
      </node>
      <node id="2" uname="n2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-site" name="site" value="prod"/>
        </instance_attributes>
      </node>
      <node id="3" uname="n3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-site" name="site" value="dr"/>
          <nvpair id="nodes-3-standby" name="standby" value="off"/>
          <nvpair id="nodes-3-caucus-by" name="caucus-by" value=""/>
          <nvpair id="nodes-3-caucus-away" name="caucus-away" value=""/>
          <nvpair id="nodes-3-caucus-services" name="caucus-services" value="1f724aa9-ed3f-457f-b8ff-bac8ae76168d web/4/0/0/n1,n2,n3,n4 ip/1/0/0"/>
        </instance_attributes>
      </node>
      <node id="4" uname="n4">
        <instance_attributes id="nodes-4">
          <nvpair id="nodes-4-site" name="site" value="dr"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_dummy"/>
      <clone id="web-clone">
        <primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
          <meta_attributes id="web-meta_attributes"/>
        </primitive>
        <meta_attributes id="web-clone-meta_attributes"/>
      </clone>
      <primitive id="ip" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="ip-meta_attributes"/>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="ip-on-n3" rsc="ip" node="n3" score="50"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="defaults-meta_attributes">
        <nvpair id="defaults-resource-stickiness" name="resource-stickiness" value="100"/>
        <nvpair id="defaults-migration-threshold" name="migration-threshold" value="1"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_stop_0" operation="stop" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1798391617" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1798391616" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;4:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1798391617" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="ip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="ip_last_0" operation_key="ip_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1798391609" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
