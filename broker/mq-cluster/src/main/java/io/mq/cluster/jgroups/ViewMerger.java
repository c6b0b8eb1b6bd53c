package io.mq.cluster.jgroups;

import java.util.List;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.ViewId;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.pbcast.GMS;

/**
 * Also merges different views that have the same id. They arise when one node joins while another is being merged, and
 * JGroups never merges them, because it compares only ids. Public because JGroups instantiates it.
 */
public final class ViewMerger extends MERGE3 {

    public ViewMerger() {
        id = ClassConfigurator.getProtocolId(MERGE3.class);
    }

    /**
     * Keeps looking for other views while a view is proposed. JGroups resumes only after the installation, which never
     * follows if the proposed view's id is already taken.
     */
    @Override
    public Object down(Event event) {
        return event.getType() == Event.TMP_VIEW ? down_prot.down(event) : super.down(event);
    }

    @Override
    protected void addInfo(Address sender, ViewId senderView, String name, PhysicalAddress address) {
        super.addInfo(sender, senderView, name, address);
        View own = view;
        if (own != null && !is_coord && own.getViewId().equals(senderView) && !own.containsMember(sender)) {
            // A view of this node alone gets a new id, after which the usual merge follows.
            List<Address> others = own.getMembers().stream()
                    .filter(member -> !member.equals(local_addr))
                    .toList();
            GMS membership = stack.findProtocol(GMS.class);
            timer.execute(() -> membership.up(new Event(Event.SUSPECT, others)), true);
        }
    }
}
